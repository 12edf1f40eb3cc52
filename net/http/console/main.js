// @ts-check
// Shows the page that the URL names. All scripts share one scope, and only this one starts anything.

/** @type {Map<string, {label?: string, list: (place: Place) => Page, detail: (place: Place) => Page}>} */
const kViews = new Map([
  ["", {label: "Overview", list: overviewPage, detail: overviewPage}],
  ["locks", {label: "Locks", list: locksPage, detail: lockPage}],
  ["jobs", {label: "Jobs", list: jobsPage, detail: jobPage}],
  ["pools", {label: "Pools", list: poolsPage, detail: poolPage}],
  ["keys", {label: "Keys", list: keysPage, detail: keyPage}],
  ["servers", {label: "Servers", list: serversPage, detail: serverPage}],
  ["groups", {list: serversPage, detail: groupPage}],
  ["audit", {label: "Audit", list: auditPage, detail: auditPage}],
]);

/** @returns {Place} */
function currentPlace() {
  const [, view = "", name = "", query = ""] = /^#\/([^/?]*)\/?([^?]*)\??(.*)/.exec(location.hash) ?? [];
  // Unlike decodeURIComponent, this accepts a malformed escape.
  const decoded = new URLSearchParams(`name=${name.replace(/[+&]/g, encodeURIComponent)}`).get("name");
  return {view, name: decoded ?? "", query: new URLSearchParams(query)};
}

/** @param {Place} place @returns {Page} */
function pageAt(place) {
  const view = kViews.get(place.view);
  if (view) return place.name ? view.detail(place) : view.list(place);
  return {title: "Not found", head: listHead("Not found"),
    body: async () => card("", emptyState("The console has no such page."))};
}

/** @param {unknown} error */
function problemNotice(error) {
  const needsKey = error instanceof Problem && error.status === 401 && !element("#key").hidden;
  return notice("bad", error instanceof Error ? error.message : String(error),
    needsKey && " Use the Access key button to sign in.");
}

/** Starts to display the current URL, and refreshes it until the next call. */
function openPage() {
  pageRequests.abort();
  pageRequests = new AbortController();
  const {signal} = pageRequests;
  const place = currentPlace();
  const page = pageAt(place);
  const current = place.view === "groups" ? "servers" : place.view;
  show(element("nav"), [...kViews].map(([view, {label}]) =>
    label && h("a", {href: urlOf(view), "aria-current": view === current && "page"}, label)));

  // The rows of a list stay visible while a changed filter or the next page loads.
  const key = urlOf(place.view, place.name);
  const main = element("main");
  if (main.dataset.key !== key) {
    main.dataset.key = key;
    main.replaceChildren(h("div.head"), h("div", {id: "body"}, emptyState("Loading…")));
    showFreshness({readAt: null});
  }
  show(element(".head"), page.head);
  for (const input of main.querySelectorAll("input")) {
    if (input.value.trim() !== input.defaultValue) input.value = input.defaultValue;
  }
  const body = element("#body");
  body.setAttribute("aria-busy", "true");
  poll(async () => {
    const reading = requireLeader().then(requirePermission).then(page.body);
    const onOverdue = () => signal.aborted || showFreshness({isOverdue: true});
    const {content, readAt} = await watchReply(reading, onOverdue).then(
      (read) => ({content: read, readAt: serverTime()}),
      (error) => ({content: problemNotice(error), readAt: null}));
    if (signal.aborted) return;
    show(body, content);
    showFreshness({readAt, isOverdue: false});
    body.removeAttribute("aria-busy");
    document.title = [page.title, clusterName(), "lockd"].filter(Boolean).join(" · ");
  }, signal);
}

function listenForNavigation() {
  addEventListener("hashchange", () => {
    openPage();
    scrollTo(0, 0);
    // The focus stays on a link of the header or on a filter. Otherwise the keyboard starts at the new page.
    if (!document.activeElement?.closest("header, .head")) element("main").focus({preventScroll: true});
  });
  let typing = 0;
  element("main").addEventListener("input", () => {
    const place = currentPlace();
    const inputs = [...element("main").querySelectorAll("input")];
    const fields = Object.fromEntries(inputs.map(({name, value}) => [name, value.trim()]));
    history.replaceState(null, "", urlWith(place, {...fields, after: ""}));
    clearTimeout(typing);
    typing = setTimeout(openPage, 150);
  });
  addEventListener("keydown", (event) => {
    const filter = element("main").querySelector("input");
    if (event.key !== "/" || !filter || document.activeElement?.matches("input, textarea")) return;
    event.preventDefault();
    filter.focus();
  });
}

addEventListener("DOMContentLoaded", () => {
  listenForActions();
  listenForNavigation();
  showHeader();
  show(element("footer"), `Time zone: ${new Intl.DateTimeFormat().resolvedOptions().timeZone}`);
  openPage();
  // Replies are slow during an outage, which is when the header must be current.
  for (const read of [readHealth, readServers]) poll(read, undefined, kPollMs);
});
