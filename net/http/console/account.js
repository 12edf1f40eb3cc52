// @ts-check
// Who the caller is, and what it may do.

// The key is not stored. A page cannot erase what the console of another server has stored, so that one would
// stay signed in.
let accessKey = "";
let isKeyRefused = false;

/**
 * Removes everything that the previous account has read. Its drafts stay for its next key.
 * @param {string} key is empty to sign out
 */
function useAccessKey(key) {
  accessKey = key;
  isKeyRefused = false;
  Object.assign(cluster, {caller: null, servers: [], groups: []});
  clearDialogs();
  if (!key) drafts.clear();
  delete element("main").dataset.key;
  document.title = "lockd";
  showHeader();
  openPage();
  if (key) readServers();
}

/** A caller without any permission gets empty lists, which must not look like an idle cluster. */
async function requirePermission() {
  try {
    cluster.caller = await request("/v1/caller");
    isKeyRefused = false;
  } catch (error) {
    if (error instanceof Problem && error.status === 401) {
      cluster.caller = null;
      isKeyRefused = accessKey !== "";
    }
    throw error;
  } finally {
    showHeader();
  }
  const {caller} = cluster;
  if (!caller || caller.names.length) return;
  throw new Problem(401, caller.account ? `Access denied: ${caller.account} has no permissions.` :
    "Access denied: this cluster requires a client certificate or an access key.");
}

/** Returns the patterns that limit the caller, or null if it may see every name. */
function ownPatterns() {
  const names = cluster.caller?.names;
  return !names || names.includes("*") ? null : names;
}

/**
 * Decides only whether a button is shown. The cluster checks the request.
 * @param {"writable" | "breakable"} permission @param {string} name has the prefix `kv:` if it is a key
 */
function isPermitted(permission, name) {
  const isKey = name.startsWith("kv:");
  return (cluster.caller?.[permission] ?? ["*"]).some((pattern) => pattern === "*" ||
    (pattern.startsWith("kv:") === isKey &&
      (pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern)));
}

function showAccount() {
  const account = cluster.caller?.account;
  show(element("#caller"),
    isKeyRefused ? "The access key is not valid" : account && `Signed in as ${account}`);
  const isSignedIn = accessKey !== "" && !isKeyRefused;
  element("#sign-out").hidden = accessKey === "";
  // Servers refuse an access key that was sent without TLS.
  element("#key").hidden = location.protocol !== "https:" || isSignedIn;
}
