// @ts-check
// Requests to the server that served this page.

class Problem extends Error {
  /**
   * @param {number} status is 0 if no response arrived. @param {string} message
   * @param {boolean} isOutcomeUnknown says that the request may have been applied.
   */
  constructor(status, message, isOutcomeUnknown = false) {
    super(message);
    this.status = status;
    this.isOutcomeUnknown = isOutcomeUnknown;
  }
}

/** @type {Record<number, string>} */
const kProblemHeadings = {401: "Access denied", 403: "Access denied", 404: "Not found",
  503: "The cluster, or the group that has this data, is unavailable", 504: "Outcome unknown"};

const kPollMs = 2000;
const kOverdueMs = 3000;

// Is aborted when the user leaves a page. A browser has only six connections to one server.
let pageRequests = new AbortController();

/** @param {number} ms */
function timeoutSignal(ms) {
  const timeout = new AbortController();
  setTimeout(() => timeout.abort(), ms);
  return timeout.signal;
}

/** @param {Fields} fields */
function queryOf(fields) {
  const pairs = Object.entries(fields).flatMap(([name, value]) => value ? [[name, String(value)]] : []);
  return pairs.length ? `?${new URLSearchParams(pairs)}` : "";
}

/**
 * A browser removes the segments `.` and `..` from a path, so the slash before such a name is escaped.
 * @param {string} collection @param {string} name
 */
function pathOf(collection, name) {
  return `/v1/${collection}${name === "." || name === ".." ? "%2F" : "/"}${encodeURIComponent(name)}`;
}

/**
 * @param {string} path @param {RequestInit} [options]
 * @returns {Promise<any>} the JSON of the response
 */
async function request(path, options = {signal: pageRequests.signal}) {
  // A reverse proxy may serve this page under a path prefix.
  const root = location.origin + location.pathname.replace(/\/$/, "");
  const headers = new Headers(accessKey ? {Authorization: `Bearer ${accessKey}`} : {});
  const response = await fetch(root + path, {cache: "no-store", headers, ...options}).catch(() => null);
  const body = await response?.json().catch(() => null);
  if (response?.ok && body) return body;
  if (!response || response.ok) throw new Problem(0, "The server is not responding.", true);
  const message = body?.message || `the server returned status ${response.status}`;
  // An error without a code comes from a proxy, which may have forwarded the request.
  const isOutcomeUnknown = body?.code ? body.code === "unknown" : response.status >= 500;
  throw new Problem(response.status, `${kProblemHeadings[response.status] ?? "Failed"}: ${message}.`,
    isOutcomeUnknown);
}

/**
 * Continues a search until it has `limit` names, or has sent `requestsMax` requests.
 * @param {Fields} fields @param {number} limit
 * @returns {Promise<Found>}
 */
async function searchNames(fields, limit, requestsMax = 10) {
  const {signal} = pageRequests;
  /** @type {Found} */
  const all = {names: [], after: String(fields.after ?? ""), missing_groups: []};
  for (let sent = 0; sent < requestsMax && all.after !== null && all.names.length < limit; ++sent) {
    const page = {after: all.after, limit: Math.min(limit - all.names.length, 1000)};
    /** @type {Found} */
    const found = await request(`/v1/search${queryOf({...fields, ...page})}`, {signal});
    Object.assign(all, found, {names: [...all.names, ...found.names]});
    if (found.missing_groups.length) break;
  }
  return all;
}

/** @param {Found} found */
function isComplete({after, missing_groups}) {
  return after === null && missing_groups.length === 0;
}

/** @param {string} name @returns {Promise<Name>} */
function readName(name) {
  return request(pathOf("locks", name));
}

/**
 * Returns a function for `catch` that turns the status 404 into this value.
 * @template T @param {T} value
 */
function ifNotFound(value) {
  return (/** @type {unknown} */ error) => {
    if (error instanceof Problem && error.status === 404) return value;
    throw error;
  };
}

/**
 * Calls `onOverdue` if the reply is slow, and continues to wait for it.
 * @template T @param {Promise<T>} reply @param {() => void} onOverdue
 */
function watchReply(reply, onOverdue) {
  const timer = setTimeout(onOverdue, kOverdueMs);
  return reply.finally(() => clearTimeout(timer));
}

/**
 * Repeats a task until the signal is aborted, less often if it is slow. A hidden tab sends no requests.
 * @param {() => Promise<void>} task @param {AbortSignal} [signal]
 */
async function poll(task, signal, delayMaxMs = 15000) {
  let previousMs = 0;
  while (!signal?.aborted) {
    const begin = performance.now();
    await task();
    // One slow run may have met an outage.
    const tookMs = performance.now() - begin;
    const delay = Math.max(kPollMs, Math.min(8 * Math.min(tookMs, previousMs), delayMaxMs));
    previousMs = tookMs;
    await new Promise((done) => setTimeout(done, delay));
    while (document.hidden) {
      await new Promise((done) => document.addEventListener("visibilitychange", done, {once: true}));
    }
  }
}
