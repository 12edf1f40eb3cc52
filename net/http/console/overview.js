// @ts-check
// The first page: what needs an operator's attention, and then the load.

const kJobTroubles = ["failed", "overlong", "late"];

/**
 * @param {string} title @param {string} url of the complete list
 * @param {Promise<Found>} search @param {(found: Found) => Content} rowsOf
 */
async function summaryCard(title, url, search, rowsOf) {
  const content = await search.then((found) => [
    missingGroupsNotice(found.missing_groups),
    found.names.length ? rowsOf(found) :
      emptyState(found.after === null ? "None." : "None among the first names."),
    (found.after !== null || found.names.length > kRowsPerSummary) &&
      h("a.more", {href: url}, "Show all ›")], problemNotice);
  return card(title, content);
}

/**
 * The health of a job that has failed and is also late or overlong names only the latter.
 * @param {Name} name
 */
function troubleOf({health, job, failed_periods_ms}) {
  const hasFailed = failed_periods_ms?.length || ["failed", "lost"].includes(job?.result?.state ?? "");
  return hasFailed ? "failed" : health;
}

/** @param {Found} found */
function worstJobs(found) {
  const kinds = kJobTroubles.map((trouble) => found.names.filter((name) => troubleOf(name) === trouble));
  const counts = kinds.flatMap(({length}, i) => length ? [`${number(length)} ${kJobTroubles[i]}`] : []);
  return [h("p.total", {}, `${isComplete(found) ? "" : "At least "}${counts.join(", ")}`),
    jobTable(kinds.flat().slice(0, kRowsPerSummary))];
}

/** @param {Server[]} members */
function leaderLine(members) {
  const leader = members.find((server) => server.role === "leader");
  return leader && h("p", {id: "leader"}, "Leader: ",
    h("a", {href: urlOf("servers", leader.id)}, `Server ${leader.id}`), ` at ${leader.address}`,
    cluster.groups.length > 1 &&
      [". Each Raft group has ", h("a", {href: urlOf("servers")}, "its own leader"), "."]);
}

async function serversSummary() {
  /** @type {{members: Server[]}} */
  const {members} = await request("/v1/members");
  const troubled = members.filter((one) => isSilent(one) || one.lost_entries || one.caught_up === false);
  return [leaderLine(members),
    troubled.length > 0 && card("Servers that are down or behind", serverTable(troubled))];
}

/** @returns {Page} */
function overviewPage() {
  let loads = 0;
  return {
    title: "Overview",
    head: listHead("Overview"),
    async body() {
      const [failing, waiting] = [{state: "failing"}, {state: "contended"}];
      // A search of all locks can take a second, so the first load does not wait for it.
      const requestsMax = loads++ === 0 ? 1 : undefined;
      return Promise.all([
        serversSummary().catch(problemNotice),
        summaryCard("Failed or late jobs", urlOf("jobs", "", failing),
          searchNames({...failing, only: "jobs"}, kTotalMax), worstJobs),
        summaryCard("Locks that are blocked or have waiters", urlOf("locks", "", waiting),
          searchNames(lockSearch(waiting), kRowsPerSummary, requestsMax), ({names}) => lockTable(names)),
        chartsCard(),
        !ownPatterns() && historyCard(""),
      ]);
    },
  };
}
