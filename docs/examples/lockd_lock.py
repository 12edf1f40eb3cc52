"""A lock by lockd's HTTP API, with renewal, failover and a signal of loss. Copy this file into your program.
It needs Python 3.9 or later.

    with hold(["http://10.0.0.1:7180", "http://10.0.0.2:7180"], "deploy") as lock:
        while not lock.lost.is_set() and work_remains():
            do_some_work(fencing_token=lock.token)
"""

from __future__ import annotations

import contextlib
import http.client
import json
import re
import ssl
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any


class LockError(Exception):
    """`code` is the API's error code, such as `held`, or else `unreachable` or `lost`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


@dataclass
class Lock:
    token: int
    # Is set when a fifth of the lease is left without a renewal. The work must then stop.
    lost: threading.Event = field(default_factory=threading.Event)


class _Requests:
    def __init__(self, urls: Sequence[str], name: str, access_key: str) -> None:
        # The messages quote no argument, because each may contain a secret.
        if not urls or not all(re.fullmatch(r"https?://([\w.-]+|\[[\w:.]+\])(:\d+)?(/[!-~]*)?", url) for url in urls):
            raise ValueError("urls must be a list of URLs such as http://10.0.0.1:7180")
        access_key = access_key.strip()
        if not re.fullmatch(r"[!-~]*", access_key):
            raise ValueError("access_key has invalid characters; pass the output of `lockctl access key`")
        self.urls = [f"{url.rstrip('/')}/v1/locks/{urllib.parse.quote(name, safe='')}" for url in urls]
        self.headers = {"Authorization": f"Bearer {access_key}"} if access_key else {}
        # With an owner, a request can be repeated at any server, even if its response was lost.
        self.owner = uuid.uuid4().hex
        self.failure = ""  # the latest
        self.untrusted: set[str] = set()  # the URLs whose certificate was refused in their latest request

    def send(self, method: str, fields: dict[str, str], timeout: float) -> dict[str, Any] | None:
        """Returns None if the request should be repeated, which then goes to the next server."""
        body = json.dumps({"owner": self.owner, **fields}).encode()
        url = self.urls[0]
        self.untrusted.discard(url)
        try:
            try:
                request = urllib.request.Request(url, body, self.headers, method=method)
                with urllib.request.urlopen(request, timeout=timeout) as response:
                    return dict(json.load(response))
            except urllib.error.HTTPError as error:
                if error.code < 502 and error.code != 429:
                    problem = json.load(error)
                    raise LockError(problem["code"], problem["message"]) from None
                raise
        except (OSError, json.JSONDecodeError, UnicodeDecodeError, http.client.HTTPException) as error:
            self.failure = f"{url}: {error}"
            if isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError):
                self.untrusted.add(url)
        self.urls = [other for other in self.urls if other != url] + [url]
        time.sleep(0.05)
        return None


def _acquire(requests: _Requests, fields: dict[str, str], wait: float) -> None:
    end = time.monotonic() + wait
    # A hanging server would use up the whole wait, so only one that has just replied gets a waiting request.
    has_replied = False
    while time.monotonic() < end + 15 and not requests.untrusted.issuperset(requests.urls):
        part = min(max(end - time.monotonic(), 0), 60) if has_replied else 0
        try:
            if requests.send("POST", {**fields, "wait": f"{part * 1000:.0f}ms"}, part + 3):
                return
            has_replied = False
        except LockError as error:
            if error.code not in ("held", "lease_over") or time.monotonic() >= end:
                raise
            has_replied = True
    raise LockError("unreachable", f"no server has granted or refused the lock; {requests.failure}")


def _renew(requests: _Requests, fields: dict[str, str], lease: float, until: float) -> tuple[int, float]:
    """Returns the token, and the time until which the work may continue."""
    while (sent := time.monotonic()) < until:
        if renewed := requests.send("PUT", fields, lease / 8):
            return renewed["token"], sent + renewed["left_ms"] / 1000 - lease / 5
    raise LockError("lost", "no server of the cluster has renewed the lock in time")


@contextlib.contextmanager
def hold(
    urls: Sequence[str], name: str, *,
    lease: float = 15, wait: float = 60, note: str = "", access_key: str = "",
) -> Iterator[Lock]:
    """Holds the lock during a `with` block. Raises LockError if it is not acquired, or is lost."""
    requests = _Requests(urls, name, access_key)
    fields = {"lease": f"{lease * 1000:.0f}ms"}
    is_over = threading.Event()
    try:
        _acquire(requests, {**fields, "note": note}, wait)
        # Only a renewal says how long the lease lasts by this clock, because the grant came after a wait.
        token, until = _renew(requests, fields, lease, time.monotonic() + lease)
        lock = Lock(token)

        def keep_renewing() -> None:
            nonlocal until
            try:
                while not is_over.wait(lease / 5):
                    until = _renew(requests, fields, lease, until)[1]
            except LockError:
                lock.lost.set()

        # A request can hang for longer than its timeout, so another thread watches the time.
        def watch() -> None:
            while (left := until - time.monotonic()) > 0:
                if is_over.wait(left):
                    return
            lock.lost.set()

        for task in (keep_renewing, watch):
            threading.Thread(target=task, daemon=True).start()
        yield lock
        if lock.lost.is_set() or time.monotonic() >= until:
            raise LockError("lost", f"the lock {name} was lost before the work had ended")
    finally:
        is_over.set()
        # If no server takes the release, the lock ends with its lease.
        with contextlib.suppress(LockError):
            any(requests.send("DELETE", {}, 2) is not None for _ in urls)
