// @ts-check
// Servers and Raft groups.

/** @param {Server} server */
function serverBadge(server) {
  if (isSilent(server)) {
    return badge("bad", `No response for ${server.heard ? "" : "at least "}${duration(server.silent_for_ms)}`);
  }
  if (!server.heard) return badge("warn", "No response yet");
  if (server.lost_entries) return badge("bad", "Lost log entries");
  if (server.installing) return badge("warn", "Receiving a snapshot");
  return server.caught_up === false ? badge("warn", "Not caught up") : badge("good", "Up");
}

/**
 * A new leader knows nothing about the log of a server that has not replied to it.
 * @param {Server} server
 */
function lagText({heard, lag}) {
  return heard ? count(lag, "entry", "entries") : "unknown";
}

/** @param {Server[]} servers */
function serverTable(servers) {
  return table(servers, (server) => server.id, {
    "Server": ({id}) => [link("servers", id, `Server ${id}`),
      id === cluster.health?.node && h("span.tag", {}, "this server")],
    "State": serverBadge,
    "Role": (server) => server.role,
    "Address": (server) => server.address,
    "Version": (server) => server.version,
    "Lag": lagText,
  });
}

/** @param {NameRange} range */
function rangeText({first, end}) {
  if (!first) return end ? `before ${end}` : "all";
  return end ? `from ${first}, before ${end}` : `from ${first}`;
}

/** @param {Group} group */
function groupBadge(group) {
  return group.leader ? badge("good", "Available") : badge("bad", "Unavailable");
}

/** @param {Group[]} groups */
function groupTable(groups) {
  return table(groups, ({group}) => group, {
    "Group": ({group}) => link("groups", group, `Group ${group}`),
    "State": groupBadge,
    "Leader": (group) => group.leader,
    "Servers": (group) => group.servers.join(", "),
    "Names": ({names}) => names.length ?
      [rangeText(names[0]), names.length > 1 && aside(`and ${count(names.length - 1, "more range")}`)] :
      "none",
    "Locks": (group) => group.leader && number(group.locks),
    "Records and keys": (group) => group.leader && number(group.records),
  });
}

/** @param {Move[]} moves */
function movesCard(moves) {
  return moves.length > 0 && card("Moves in progress", table(moves, ({move}) => move, {
    "Names": (move) => rangeText(move.names),
    "From": ({from}) => from !== null && link("groups", from, `Group ${from}`),
    "To": ({to}) => link("groups", to, `Group ${to}`),
    "Phase": (move) => badge("busy", move.phase),
  }));
}

/** @returns {Promise<Groups & {members: Server[]}>} */
async function readTopology() {
  return Object.assign({}, ...await Promise.all([request("/v1/members"), request("/v1/groups")]));
}

/** @returns {Page} */
function serversPage() {
  return {
    title: "Servers and groups",
    head: listHead("Servers and groups"),
    async body() {
      const {members, groups, moves} = await readTopology();
      return [card("", facts({"Cluster id": cluster.health?.cluster_hex, "Term": String(members[0].term),
        "Feature level": String(cluster.health?.level)})),
      card("Servers", serverTable(members)),
      groups.length > 1 && card("Raft groups", groupTable(groups)), movesCard(moves)];
    },
  };
}

/** @param {Place} place @returns {Page} */
function serverPage({name}) {
  return {
    title: `Server ${name}`,
    head: detailHead("servers", "Servers and groups", `Server ${name}`),
    async body() {
      const {members, groups} = await readTopology();
      const server = members.find(({id}) => String(id) === name);
      if (!server) return card("", emptyState("The cluster has no such server."));
      const own = groups.filter((group) => group.servers.includes(server.id));
      return [card("", facts({"State": serverBadge(server), "Role": server.role, "Address": server.address,
        "Version": server.version, "Election priority": String(server.priority),
        "Log index": server.heard ? String(server.match) : "unknown", "Lag": lagText(server)})),
      own.length > 0 && card("Raft groups", groupTable(own)),
      server.id === cluster.health?.node ? await chartsCard() :
        notice("plain", "Each server keeps its own charts. Open the console of this server to see them.")];
    },
  };
}

/** @param {Place} place @returns {Page} */
function groupPage({name}) {
  return {
    title: `Group ${name}`,
    head: detailHead("servers", "Servers and groups", `Group ${name}`),
    async body() {
      const {members, groups, moves} = await readTopology();
      const group = groups.find((one) => String(one.group) === name);
      if (!group) return card("", emptyState("The cluster has no such group."));
      const counts = group.leader ? {"Sessions": number(group.sessions), "Locks": number(group.locks),
        "Records and keys": number(group.records)} : {};
      return [
        !group.leader && notice("bad", "This group has no leader, so its names cannot be used or listed. " +
          "It needs a majority of its servers."),
        card("", facts({"State": groupBadge(group), "Leader": group.leader, ...counts})),
        card("Servers", serverTable(members.filter(({id}) => group.servers.includes(id)))),
        card("Names", group.names.length ? table(group.names, (range) => range.first, {
          "From": (range) => range.first || "the first name",
          "Before": (range) => range.end || "no limit",
        }) : emptyState("This group owns no names.")),
        movesCard(moves.filter(({from, to}) => from === group.group || to === group.group))];
    },
  };
}
