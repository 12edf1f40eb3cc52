// @ts-check
// The key-value store. Keys and values are bytes; the API sends those that are not UTF-8 as base64.

/** @param {Key} key @returns {string} the key with percent escapes */
function escapedKey({key, key_base64 = ""}) {
  if (key !== undefined) return encodeURIComponent(key);
  return atob(key_base64).replace(/[^\w/.-]/g, (c) => `%${c.charCodeAt(0).toString(16).padStart(2, "0")}`);
}

/** @param {Key} key */
function expiryOf({left_ms, session}) {
  return left_ms !== null ? expiry(left_ms) : session ? `with session ${session}` : "never";
}

/** @param {Key[]} keys */
function keyTable(keys) {
  return table(keys, escapedKey, {
    "Key": (key) => key.key ? link("keys", key.key) : [escapedKey(key), " ", h("span.tag", {}, "binary")],
    "Value": ({value}) => value === undefined ? h("span.tag", {}, "binary") :
      h("code.excerpt", {}, value.slice(0, 200)),
    "Index": (key) => String(key.index),
    "Expires": expiryOf,
  });
}

/** The cluster refuses a listing unless the caller may see every key with the prefix. */
function ownKeyPrefixes() {
  const patterns = ownPatterns();
  return patterns?.filter((pattern) => pattern.startsWith("kv:")).map((pattern) => pattern.slice(3)) ?? ["*"];
}

/** @param {Place} place @returns {Page} */
function keysPage(place) {
  return {
    title: "Keys",
    head: listHead("Keys", filterInput(place, "prefix", "Key starts with")),
    async body() {
      const own = ownKeyPrefixes();
      if (!own.length) return card("", emptyState("Your account may not see any key."));
      const choices = !own.includes("*") && notice("plain", "Your account may see these keys: ",
        own.map((pattern) => h("a.tag", {href: pattern.endsWith("*") ?
          urlOf("keys", "", {prefix: pattern.slice(0, -1)}) : urlOf("keys", pattern)}, pattern)));
      const first = own.includes("*") ? "*" : own.find((pattern) => pattern.endsWith("*"));
      const prefix = place.query.get("prefix") ?? first?.slice(0, -1);
      if (prefix === undefined) return choices;
      // `after` is kept with its escapes, because it can be any bytes.
      const after = (place.query.get("after") ?? "").replace(/[&#]/g, "");
      /** @type {{keys: Key[], more: boolean}} */
      const found =
        await request(`/v1/keys?prefix=${encodeURIComponent(prefix)}${after && `&after=${after}`}`);
      const keys = found.keys.slice(0, kRowsPerPage);
      const hasMore = keys.length > 0 && (found.more || keys.length < found.keys.length);
      return [choices,
        card("", keys.length ? [!after && totalLine(found.keys.length, "key", found.more), keyTable(keys)] :
          emptyState(prefix ? "No keys match." : "There are no keys.")),
        pager(place, hasMore ? escapedKey(keys[keys.length - 1]) : null)];
    },
  };
}

/**
 * A text area would change binary data and carriage returns, and a write would take a key from its session.
 * @param {Key} key
 */
function isEditable({value, session}) {
  return value !== undefined && !value.includes("\r") && !session;
}

/**
 * Returns the value of performance.now() at which the key expires, or an empty string.
 * @param {Key} key
 */
function deadlineOf({left_ms}) {
  return left_ms === null ? "" : String(performance.now() + left_ms);
}

/** @param {string} name @param {Key} key */
function editButton(name, key) {
  return isEditable(key) && isPermitted("writable", `kv:${name}`) && h("button", {type: "button",
    "data-action": "edit", "data-name": name, "data-index": key.index, "data-value": key.value,
    "data-expires": deadlineOf(key)}, "Edit…");
}

/** @param {Place} place @returns {Page} */
function keyPage({name}) {
  /** @param {Key} key */
  const cards = (key) => [
    card("", facts({"Index": String(key.index), "Created at index": String(key.created),
      "Writes": number(key.writes), "Expires": expiryOf(key), "Action": editButton(name, key)})),
    card(key.value === undefined ? "Value (base64)" : "Value",
      h("pre", {tabindex: 0}, key.value ?? key.value_base64))];
  return {
    title: name,
    head: detailHead("keys", "Keys", name),
    body: () => Promise.all([request(pathOf("keys", name)).then(cards, problemNotice),
      historyCard(`kv:${name}`)]),
  };
}
