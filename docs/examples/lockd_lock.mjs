// @ts-check
// A lock by lockd's HTTP API, with renewal, failover and a signal of loss. Copy this file into your program.
// It needs Node 20 or later.
//
//   await withLock(["http://10.0.0.1:7180", "http://10.0.0.2:7180"], "deploy",
//     ({token, signal}) => work(token, signal));

export class LockError extends Error {
  /**
   * @param {string} code is the API's error code, such as `held`, or else `unreachable` or `lost`.
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** @typedef {Record<string, string>} Fields */

class Requests {
  /** @param {string[]} urls @param {string} name @param {string} accessKey */
  constructor(urls, name, accessKey) {
    // The messages quote no argument, because each may contain a secret.
    if (urls.length === 0 || !urls.every((url) => /^https?:\/\/([\w.-]+|\[[\w:.]+\])(:\d+)?(\/[!-~]*)?$/.test(url)))
      throw new TypeError("urls must be a list of URLs such as http://10.0.0.1:7180");
    accessKey = accessKey.trim();
    if (!/^[!-~]*$/.test(accessKey))
      throw new TypeError("accessKey has invalid characters; pass the output of `lockctl access key`");
    this.urls = urls.map((url) => `${url.replace(/\/$/, "")}/v1/locks/${encodeURIComponent(name)}`);
    this.headers = new Headers(accessKey ? {Authorization: `Bearer ${accessKey}`} : {});
    // With an owner, a request can be repeated at any server, even if its response was lost.
    this.owner = crypto.randomUUID();
    this.failure = "";  // the latest
    this.untrusted = new Set();  // the URLs whose certificate was refused in their latest request
  }

  /**
   * Returns null if the request should be repeated, which then goes to the next server.
   * @param {string} method @param {Fields} fields @param {number} timeoutMs
   * @returns {Promise<{token: number, left_ms: number} | null>}
   */
  async send(method, fields, timeoutMs) {
    const [url] = this.urls;
    this.untrusted.delete(url);
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutMs);
    const response = await fetch(url, {method, headers: this.headers, signal: timeout.signal,
      body: JSON.stringify({owner: this.owner, ...fields})}).catch((error) => {
      this.failure = `${url}: ${error.cause ?? error}`;
      if (/CERT|UNABLE_TO_VERIFY/.test(error.cause?.code)) this.untrusted.add(url);
      return null;
    });
    const body = await response?.json().catch(() => null);
    clearTimeout(timer);
    if (response?.ok && body) return body;
    if (response && body && response.status < 502 && response.status !== 429)
      throw new LockError(body.code, body.message);
    if (response) this.failure = `${url}: HTTP status ${response.status}`;
    this.urls = [...this.urls.filter((other) => other !== url), url];
    await new Promise((done) => setTimeout(done, 50));
    return null;
  }
}

/** @param {Requests} requests @param {Fields} fields @param {number} waitMs */
async function acquire(requests, fields, waitMs) {
  const end = performance.now() + waitMs;
  // A hanging server would use up the whole wait, so only one that has just replied gets a waiting request.
  let hasReplied = false;
  while (performance.now() < end + 15_000 && !requests.urls.every((url) => requests.untrusted.has(url))) {
    const part = hasReplied ? Math.ceil(Math.min(Math.max(end - performance.now(), 0), 60_000)) : 0;
    try {
      if (await requests.send("POST", {...fields, wait: `${part}ms`}, part + 3000)) return;
      hasReplied = false;
    } catch (error) {
      const isBusy = error instanceof LockError && ["held", "lease_over"].includes(error.code);
      if (!isBusy || performance.now() >= end) throw error;
      hasReplied = true;
    }
  }
  throw new LockError("unreachable", `no server has granted or refused the lock; ${requests.failure}`);
}

/**
 * Returns the token, and the time until which the work may continue.
 * @param {Requests} requests @param {number} leaseMs @param {number} until
 */
async function renew(requests, leaseMs, until) {
  for (let sent = performance.now(); sent < until; sent = performance.now()) {
    const renewed = await requests.send("PUT", {lease: `${leaseMs}ms`}, leaseMs / 8);
    if (renewed) return {token: renewed.token, until: sent + renewed.left_ms - leaseMs / 5};
  }
  throw new LockError("lost", "no server of the cluster has renewed the lock in time");
}

/**
 * Holds the lock while `work` runs, and returns its result. The signal is aborted when a fifth of the lease
 * is left without a renewal; the work must then stop. Throws a LockError if the lock is not acquired, or was
 * lost by the end.
 * @template Result
 * @param {string[]} urls @param {string} name
 * @param {(lock: {token: number, signal: AbortSignal}) => Promise<Result>} work
 * @param {{leaseMs?: number, waitMs?: number, note?: string, accessKey?: string}} [options]
 * @returns {Promise<Result>}
 */
export async function withLock(urls, name, work, options = {}) {
  const {leaseMs = 15_000, waitMs = 60_000, note = "", accessKey = ""} = options;
  const requests = new Requests(urls, name, accessKey);
  const lost = new AbortController();
  const lose = () => lost.abort(new LockError("lost", `the lock ${name} was lost before the work had ended`));
  let [isOver, until, expiry, renewal] = [false, 0, 0, 0];
  /** @param {{until: number}} renewed */
  const onRenewed = (renewed) => {
    if (isOver || lost.signal.aborted) return;
    until = renewed.until;
    clearTimeout(expiry);
    expiry = setTimeout(lose, until - performance.now());
    renewal = setTimeout(() => renew(requests, leaseMs, until).then(onRenewed, lose), leaseMs / 5);
  };
  try {
    await acquire(requests, {lease: `${leaseMs}ms`, note}, waitMs);
    // Only a renewal says how long the lease lasts by this clock, because the grant came after a wait.
    const first = await renew(requests, leaseMs, performance.now() + leaseMs);
    onRenewed(first);
    const result = await work({token: first.token, signal: lost.signal});
    // Work that blocks the event loop also keeps the timer from running.
    if (performance.now() >= until) lose();
    lost.signal.throwIfAborted();
    return result;
  } finally {
    isOver = true;
    clearTimeout(expiry);
    clearTimeout(renewal);
    // If no server takes the release, the lock ends with its lease.
    for (let left = urls.length; left > 0; --left) {
      if (await requests.send("DELETE", {}, 2000).catch(() => true)) break;
    }
  }
}
