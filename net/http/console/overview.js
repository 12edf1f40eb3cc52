// @ts-check
// The first page: what needs an operator's attention, and then the load.

const kRowsPerSummary = 5;

/**
 * @param {string} title @param {string} url of the complete list
 * @param {Promise<Found>} search @param {(names: Name[]) => Content} tableOf
 */
async function summaryCard(title, url, search, tableOf) {
  const content = await search.then(({names, after, missing_groups}) => [
    missingGroupsNotice(missing_groups),
    names.length ? tableOf(names) : emptyState(after === null ? "None." : "None among the first names."),
    after !== null && h("a.more", {href: url}, "Show all ›")], problemNotice);
  return card(title, content);
}

async function troubledServersCard() {
  /** @type {{members: Server[]}} */
  const {members} = await request("/v1/members");
  const troubled = members.filter((one) => isSilent(one) || one.lost_entries || one.caught_up === false);
  return troubled.length > 0 && card("Servers that are down or behind", serverTable(troubled));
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
        troubledServersCard().catch(problemNotice),
        summaryCard("Failed or late jobs", urlOf("jobs", "", failing),
          searchNames({...failing, only: "jobs"}, kRowsPerSummary), jobTable),
        summaryCard("Locks that are blocked or have waiters", urlOf("locks", "", waiting),
          searchNames(lockSearch(waiting), kRowsPerSummary, requestsMax), lockTable),
        chartsCard(),
        !ownPatterns() && historyCard(""),
      ]);
    },
  };
}
