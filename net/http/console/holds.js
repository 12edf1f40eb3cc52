// @ts-check
// The kinds of holds, and the buttons that end a hold.

const kUntilHolderStops = "The lock passes on once the holder has stopped, or when its lease expires.";
const kLockDelayNote = " If the holder has set a lock delay, that follows too, unless you free the lock now.";

/** @type {Record<string, {renewal: string, afterBreak: string}>} */
const kHoldKinds = {
  session: {renewal: "renewed while its client keeps its session alive",
    afterBreak: "Its client learns of the break at its next renewal. lockctl then stops its command. " +
      kUntilHolderStops + " A command with --on-lost warn, or another program, may continue without the lock."},
  script: {renewal: "renewed while its script runs",
    afterBreak: "At its next renewal, lockctl stops the script (with --on-lost warn, it only warns). " +
      kUntilHolderStops},
  nested: {renewal: "each of its entries may renew it",
    afterBreak: "This hold has several entries, such as a `run` after an `acquire` of the same owner. lockctl " +
      "stops each command and --while-pid script among them (with --on-lost warn, it only warns). The lock " +
      "stays blocked until every entry is released or has expired, and an entry without a lease never expires."},
  lease: {renewal: "renewed only on its holder's request",
    afterBreak: "lockctl watches no script for this hold, so the break stops no work. The lock stays " +
      "blocked until the holder releases it or its lease expires."},
  endless: {renewal: "",
    afterBreak: "This hold has no expiry, so the lock stays blocked until the holder releases it. If its " +
      "work has ended, free the lock immediately."},
  unknown: {renewal: "only its account sees whether it is renewed",
    afterBreak: "Only its account can see whether it has --while-pid. If so, lockctl stops the script, and " +
      "the lock passes on. Otherwise the lock stays blocked until it is released or its lease expires."},
};

/**
 * Returns a key of kHoldKinds.
 * @param {string} name @param {Holder} holder
 */
async function kindOfHold(name, {token, detached, entries, left_ms, kept_for}) {
  if (entries > 1) return "nested";
  if (left_ms === null) return "endless";
  if (!detached) return "session";
  if (kept_for) return "script";
  /** @type {{auto_renewed: boolean} | null} */
  const hold = await request(pathOf("holds", name) + queryOf({token})).catch(ifNotFound(null));
  return !hold ? "unknown" : hold.auto_renewed ? "script" : "lease";
}

/**
 * A block does not list its other names, so they are found by its token.
 * @param {string} name @param {number} token
 */
async function otherNamesOfBlock(name, token) {
  const found = await searchNames({only: "locks", state: "blocked"}, kTotalMax).catch(() => null);
  const others = (found?.names ?? [])
    .filter((lock) => lock.name !== name && lock.blocks?.some((block) => block.token === token));
  return {others: others.map((lock) => lock.name), isAll: found !== null && isComplete(found)};
}

/**
 * Ending a hold needs the permission on all of its names.
 * @param {string} name @param {string[]} others @param {string} label @param {Attributes} attributes
 */
function endHoldButton(name, others, label, attributes) {
  if (!isPermitted("breakable", name)) return false;
  const forbidden = others.filter((other) => !isPermitted("breakable", other));
  if (forbidden.length) return aside(`You lack the break permission on ${forbidden.join(", ")}.`);
  return h("button", {type: "button", "data-name": name, ...attributes}, label);
}

/** @param {string} name @param {Holder} holder @param {string} kind */
function breakButton(name, {token, who, with: others}, kind) {
  return endHoldButton(name, others, "Break…", {"data-action": "break", "data-token": token, "data-who": who,
    "data-kind": kind, "data-others": JSON.stringify(others), "aria-label": `Break the hold of ${who}`});
}

/**
 * The search can take a second, so it is made only if it can change the result.
 * @param {string} name @param {number} token
 */
async function freeButton(name, token) {
  const dependsOnOthers = isPermitted("breakable", name) && !cluster.caller?.breakable?.includes("*");
  const others = dependsOnOthers ? (await otherNamesOfBlock(name, token)).others : [];
  return endHoldButton(name, others, "Free now…", {"data-action": "free", "data-token": token});
}
