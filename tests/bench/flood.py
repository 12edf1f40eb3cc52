#!/usr/bin/env python3
"""Measures one server with TLS and rules while anonymous connections send it bad input.

    tests/bench/flood.py [CONNECTIONS [ROUNDS]]     default: 1000 per port, 3 rounds

The ports are flooded one after another. An honest client writes to the flooded port, alternately without and with
the flood. The server may have 1 GiB of data (RLIMIT_DATA). lockd and lockctl must be on PATH.
"""
import asyncio
import json
import multiprocessing
import os
import resource
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from multiprocessing.synchronize import Event

HOST = "127.0.0.1"
SECONDS = 3
FILLER = b"x" * 600_000
LENGTH_AT, HEADER_BYTES = 5, 13


def record_hello() -> bytes:
    """Returns the hello that lockctl sends."""
    with socket.create_server((HOST, 0)) as listener:
        command = ["lockctl", "--ca", "none", "--endpoints", f"{HOST}:{listener.getsockname()[1]}", "ls"]
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as client, listener.accept()[0] as connection:
            hello = connection.recv(1000)
            client.kill()
            return hello


def bad_input(port: str, hello: bytes) -> list[bytes]:
    """Returns input that is too large, that is large and never ends, that is slow, and that is malformed."""
    if port == "http":
        head = b"POST /v1/locks/a HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n"
        return [head % 10**9 + FILLER, head % 10**6 + FILLER, b"GET /health HTTP/1.1\r\nHo", b"\0\1\2\r\n\r\n"]
    if port == "redis":
        head = b"*3\r\n$4\r\nEVAL\r\n$%d\r\n"
        return [head % 10**9 + FILLER, head % 10**6 + FILLER, b"*3\r\n$3\r\nSE", b"*1\r\n!\r\n"]
    return [hello + with_length(hello, 10**9) + FILLER, hello + with_length(hello, 640_000) + FILLER,
            hello + hello[:3], b"L\0\1\2" * 8]


def with_length(frame: bytes, length: int) -> bytes:
    """Returns the header of the frame with another payload length (docs/reference/protocol.md)."""
    return frame[:LENGTH_AT] + length.to_bytes(4, "little") + frame[LENGTH_AT + 4:HEADER_BYTES]


def flood(number: int, inputs: list[bytes], connections: int, started: Event) -> None:
    """Every connection reconnects one second after the server has closed it."""
    context = ssl.create_default_context(cafile="ca.crt")
    connected = set()

    async def send(index: int) -> None:
        while True:
            try:
                reader, writer = await asyncio.open_connection(HOST, number, ssl=context)
                connected.add(index)
                if len(connected) == connections:
                    started.set()
                try:
                    writer.write(inputs[index % len(inputs)])
                    while await reader.read(65536):
                        pass
                finally:
                    writer.transport.abort()
            except OSError:
                pass
            await asyncio.sleep(1)

    async def send_all() -> None:
        await asyncio.gather(*(send(index) for index in range(connections)))

    asyncio.run(send_all())


def honest_p99_ms(port: str, number: int) -> float:
    if port == "native":
        result = lockctl("-o", "json", "bench", "--workload", "status", "--clients", "1", "--secs", str(SECONDS),
                         "--warmup", "100ms")
        return float(json.loads(result)["pair_p99_us"]) / 1000
    context = ssl.create_default_context(cafile="ca.crt")
    context.load_cert_chain("alice.crt", "alice.key")
    request, success = ((b"SET a 1\r\n", b"+OK") if port == "redis" else
                        (b"PUT /v1/keys/a?value=1 HTTP/1.1\r\nHost: a\r\n\r\n", b"HTTP/1.1 200"))
    times = []
    with context.wrap_socket(socket.create_connection((HOST, number)), server_hostname=HOST) as connection:
        end = time.monotonic() + SECONDS
        while (start := time.monotonic()) < end:
            connection.sendall(request)
            reply = connection.recv(65536)
            assert reply.startswith(success), reply
            times.append(time.monotonic() - start)
    return statistics.quantiles(times, n=100)[98] * 1000


def lockctl(*arguments: str) -> str:
    return subprocess.run(["lockctl", "-q", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def free_port() -> int:
    with socket.create_server((HOST, 0)) as listener:
        return int(listener.getsockname()[1])


def measure(port: str, hello: bytes, connections: int, rounds: int) -> str:
    numbers = {name: free_port() for name in ("native", "http", "redis")}
    native, http, redis = (f"{HOST}:{number}" for number in numbers.values())
    os.environ.update(LOCKD_ENDPOINTS=native, LOCKD_CA="ca.crt", LOCKD_CERT="alice.crt", LOCKD_KEY="alice.key")
    command = ["prlimit", f"--data={1 << 30}", "lockd", "-q", "--data", port, "--listen", native, "--members", native,
               "--http", http, "--redis", redis, "--cert", f"{HOST}.crt", "--key", f"{HOST}.key"]
    quiet, flooded = [], []
    with subprocess.Popen(command) as server:
        try:
            lockctl("access", "allow", "alice", "to", "administer")
            for _ in range(rounds):
                quiet.append(honest_p99_ms(port, numbers[port]))
                started = multiprocessing.Event()
                sender = multiprocessing.Process(
                    target=flood, args=(numbers[port], bad_input(port, hello), connections, started))
                sender.start()
                try:
                    assert started.wait(120), "not all connections were made"
                    flooded.append(honest_p99_ms(port, numbers[port]))
                finally:
                    sender.kill()
                    sender.join()
            with open(f"/proc/{server.pid}/status", encoding="ascii") as status:
                peak = next(int(line.split()[1]) for line in status if line.startswith("VmHWM"))
        finally:
            server.terminate()
    return f"| {port} | {peak >> 10} MiB | {statistics.median(quiet):.1f} ms | {statistics.median(flooded):.1f} ms |"


def main() -> None:
    connections = int(sys.argv[1]) if len(sys.argv) > 1 else 1000
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 3
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory(prefix="flood.") as directory:
        os.chdir(directory)
        for name in [name for name in os.environ if name.startswith("LOCKD_")]:
            del os.environ[name]
        os.environ.update(XDG_CONFIG_HOME=directory, XDG_CACHE_HOME=directory, LOCKCTL_CONFIG="none")
        hello = record_hello()
        for arguments in (["ca"], ["server", HOST], ["client", "alice"]):
            lockctl("cert", *arguments)
        print("| port | peak memory | p99 alone | p99 during the flood |\n|---|---|---|---|")
        for port in ("native", "http", "redis"):
            print(measure(port, hello, connections, rounds), flush=True)


if __name__ == "__main__":
    main()
