// @ts-check
// What the console knows about the cluster, and the header that shows it.

const cluster = {
  /** @type {string | null} */ name: null,
  /** @type {string[]} */ consoles: [],
  /** @type {Health | null} */ health: null,
  /** @type {Server[]} */ servers: [],
  /** @type {Group[]} */ groups: [],
  /** @type {Caller | null} */ caller: null,
  /** @type {number | null} */ lostSince: null,
  hasLackedLeader: false,
  clockOffset: 0,
};

/** Returns the time by the server's clock, because the browser's may be wrong. */
function serverTime() {
  return Date.now() + cluster.clockOffset;
}

/**
 * Heartbeats come several times a second.
 * @param {Server} server
 */
function isSilent(server) {
  return server.role !== "leader" && server.silent_for_ms > 2000;
}

/** The server replies to these requests even without a majority. */
async function readHealth() {
  const signal = timeoutSignal(10000);
  const sent = serverTime();
  const replies = Promise.allSettled(["/health", "/v1/cluster"].map((path) => request(path, {signal})));
  const [health, about] = await watchReply(replies, () => {
    cluster.lostSince ??= sent;
    showHeader();
  });
  const wasUnavailable = cluster.lostSince !== null || cluster.hasLackedLeader;
  cluster.lostSince = health.status === "fulfilled" ? null : cluster.lostSince ?? sent;
  if (health.status === "fulfilled") cluster.health = health.value;
  if (about.status === "fulfilled") {
    cluster.name = about.value.name;
    cluster.consoles = about.value.consoles ?? [];
    cluster.clockOffset = about.value.time_ms - Date.now();
  }
  cluster.hasLackedLeader = !cluster.health?.leader;
  if (wasUnavailable && cluster.lostSince === null && !cluster.hasLackedLeader) openPage();
  showHeader();
}

/** Without a leader most requests would only time out, and meanwhile occupy the browser's connections. */
async function requireLeader() {
  if (!cluster.health?.leader) cluster.health = await request("/health", {});
  if (cluster.health?.leader) return;
  if (cluster.health?.role === "waiting")
    throw new Problem(503, `This server waits to found or join a cluster: ${cluster.health.waiting_for}`);
  const advice = cluster.health?.cause === "no_majority" ?
    "If they are down, no locks are granted until a majority runs again" :
    "The other servers still grant locks if they are a majority";
  throw new Problem(503, `This server cannot read the cluster's state: ${cluster.health?.reason}. ` +
    `${advice}; lockctl health shows each server.`);
}

async function readServers() {
  try {
    await requireLeader();
    cluster.servers = (await request("/v1/members", {})).members;
    showHeader();
    cluster.groups = (await request("/v1/groups", {})).groups;
  } catch {
    // The header must not report an old list as current.
    Object.assign(cluster, {servers: [], groups: []});
  }
  showHeader();
}

/** A server that is cut off from the leader is of no more use than a dead one. */
function otherConsolesNotice() {
  if (!cluster.lostSince && (!cluster.health || cluster.health.leader)) return false;
  /** @param {string} url */
  const root = (url) => url.replace(/\/$/, "");
  const own = root(location.origin + location.pathname);
  const others = [...new Set(cluster.consoles.map(root))].filter((url) => root(new URL(url).href) !== own);
  const links = others.map((url) => h("a", {href: `${url}/${location.hash}`}, url));
  if (!links.length) return false;
  if (cluster.lostSince || cluster.health?.cause !== "no_majority") {
    return notice("warn", "Open this page on another server:", links);
  }
  // The page may not contact other servers, so it cannot find out whether they run.
  return notice("plain", h("details", {}, h("summary", {}, "Are the other servers running?"),
    "Then this server is cut off from them. Open this page there:", links));
}

/** @returns {[Tone, string]} */
function healthSummary() {
  const {health, servers, groups, lostSince} = cluster;
  const silent = servers.filter(isSilent);
  const behind = servers.filter((server) => server.caught_up === false);
  const down = groups.filter((group) => !group.leader);
  if (lostSince) return ["bad", `No response since ${timeOfDay(lostSince)}`];
  if (!health) return ["plain", "Connecting…"];
  if (health.role === "waiting") return ["bad", "Waiting to found or join a cluster"];
  if (health.cause === "no_majority") return ["bad", "No majority"];
  // A server without a leader cannot know whether the others have one. A link can be dead and still open.
  if (health.cause === "no_leader") return ["bad", "This server is cut off, or there is no leader"];
  if (health.service === "none") return ["bad", `This server is out of service: ${health.reason}`];
  if (health.service === "renews" && health.cause !== "grace_period")
    return ["bad", `No new locks: ${health.reason}`];
  if (down.length) return ["bad", `${down.length} of ${groups.length} groups unavailable`];
  if (health.grace_left_ms) return ["warn", `Grace period: no locks for ${duration(health.grace_left_ms)}`];
  if (silent.length) return ["warn", `${silent.length} of ${servers.length} servers not responding`];
  if (behind.length) return ["warn", `${behind.length} of ${servers.length} servers not caught up`];
  if (health.reason) return ["warn", `Server ${health.node}: ${health.reason}`];
  if (!servers.length) return ["plain", "The cluster has a leader"];
  return ["good", `Healthy · ${count(servers.length, "server")}`];
}

function clusterName() {
  return cluster.name ?? (cluster.health ? `Cluster ${cluster.health.cluster_hex}` : "");
}

function showHeader() {
  show(element("#cluster"), clusterName());
  show(element("#health"), h("a", {href: urlOf("servers")}, badge(...healthSummary())));
  show(element("#elsewhere"), otherConsolesNotice());
  showAccount();
  showFreshness();
}
