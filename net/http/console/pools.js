// @ts-check
// Pools and their members.

const kMembersPerPage = 2000;

/** @param {Member} member */
function labelTags(member) {
  return Object.entries(member.labels).map(([key, value]) =>
    h("span.tag", {}, value ? `${key}=${value}` : key));
}

/**
 * A drained member counts as held until its holder has finished.
 * @param {Name} name
 */
function memberState({member, holder_count, blocked_for_ms}) {
  return holder_count ? "held" : member?.drained ? "drained" : blocked_for_ms ? "blocked" : "free";
}

/** @param {Name[]} members @param {string} state */
function countInState(members, state) {
  return number(members.filter((member) => memberState(member) === state).length);
}

/** @param {Name[]} members */
function memberStrip(members) {
  return strip(members.map((one) => ({state: memberState(one), title: `${one.name}: ${memberState(one)}`})));
}

/** @param {Name[]} names */
function poolTable(names) {
  /** @type {Map<string, Name[]>} */
  const pools = new Map();
  for (const name of names) {
    const pool = name.member?.pool ?? "";
    pools.set(pool, [...pools.get(pool) ?? [], name]);
  }
  return table([...pools].sort(([a], [b]) => a < b ? -1 : 1), ([pool]) => pool, {
    "Pool": ([pool, members]) => [pool ? link("pools", pool) : "Pools that you may not see",
      aside(count(members.length, "member"))],
    "Members": ([, members]) => memberStrip(members),
    "Free": ([, members]) => countInState(members, "free"),
    "Held": ([, members]) => countInState(members, "held"),
    "Drained": ([, members]) => countInState(members, "drained"),
    "Waiting": ([, [{pool_waiters}]]) => pool_waiters ? badge("warn", number(pool_waiters)) : "0",
  });
}

/** @param {Place} place @returns {Page} */
function poolsPage(place) {
  return {
    title: "Pools",
    head: listHead("Pools", filterInput(place, "prefix", "Member starts with")),
    async body() {
      const fields = {...searchFields(place), only: "members"};
      const found = await searchNames(fields, kMembersPerPage);
      const isPart = found.names.length > 0 && (found.after !== null || String(place.query) !== "");
      return [isPart && notice("plain", `The numbers cover only the ${count(found.names.length, "member")} ` +
        "on this page. Open a pool to see all of its members."),
      await otherMatchesCard(fields, found),
      searchResult(place, found, [!isPart && totalLine(found.names.length, "member", false),
        poolTable(found.names),
        stripLegend({free: "free", held: "held", drained: "drained", blocked: "blocked"})],
      h("div.advice", {}, "There are no pools. To create one:", command("pool", "add", "POOL", "MEMBER")))];
    },
  };
}

/** @param {Name[]} members */
function memberTable(members) {
  return table(members, ({name}) => name, {
    "Member": ({name}) => link("locks", name),
    "State": (one) => one.member?.drained ?
      [badge("warn", one.holder_count ? "Draining" : "Drained"), aside(one.member.drained)] :
      memberState(one) === "free" ? badge("good", "Free") : lockBadge(one),
    "Labels": ({member}) => member && labelTags(member),
    "Holder": holderSummary,
    "Token": ({holders}) => holders[0] && String(holders[0].token),
    "Held for": ({holders}) => holders[0] && duration(holders[0].held_for_ms),
    "Grants": ({member}) => member && number(member.grants),
  });
}

/** @param {Place} place @returns {Page} */
function poolPage({name}) {
  return {
    title: name,
    head: detailHead("pools", "Pools", name),
    async body() {
      const [{names: members, missing_groups}, pool, history] = await Promise.all([
        searchNames({only: "members", pool: name}, kMembersPerPage),
        // The search reports a missing permission or group, so this read may fail silently.
        readName(name).catch(() => null), historyCard(name)]);
      // All members of a pool are in one group.
      if (!members.length) {
        return [missingGroupsNotice(missing_groups) || card("", emptyState("No members are visible.")),
          pool && poolQueueCard(pool), history];
      }
      const drained = members.filter((one) => one.member?.drained).map((one) => one.name);
      return [
        card("", facts({"Free": countInState(members, "free"), "Held": countInState(members, "held"),
          "Drained": countInState(members, "drained"), "Waiting": number(members[0].pool_waiters ?? 0),
          "Members": memberStrip(members)})),
        card("Members", memberTable(members), drained.length > 0 &&
          h("div.advice", {}, "To use the drained members again:",
            command("pool", "enable", name, ...drained))),
        pool && poolQueueCard(pool), history];
    },
  };
}
