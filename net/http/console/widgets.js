// @ts-check
// The elements that several views use.

const kRowsPerPage = 50;
const kRowsPerSummary = 5;
const kTotalMax = 1000;

/** @param {string} view @param {string | number} [name] @param {Fields} [fields] */
function urlOf(view, name = "", fields = {}) {
  const path = name === "" ? "" : `/${encodeURIComponent(name).replaceAll("%2F", "/")}`;
  return `#/${view}${path}${queryOf(fields)}`;
}

/**
 * Returns the URL of the same page with other fields.
 * @param {Place} place @param {Fields} fields
 */
function urlWith(place, fields) {
  return urlOf(place.view, place.name, {...Object.fromEntries(place.query), ...fields});
}

/** @param {string} view @param {string | number} name */
function link(view, name, text = String(name)) {
  return h("a.name", {href: urlOf(view, name)}, text);
}

/** @param {Tone} tone @param {string} text */
function badge(tone, text) {
  return h(`span.badge.${tone}`, {}, text);
}

/**
 * A second, quieter line in a cell.
 * @param {Content} content
 */
function aside(content) {
  return content && h("div.aside", {}, content);
}

/** @param {Tone} tone @param {...Content} content */
function notice(tone, ...content) {
  return h(`div.notice.${tone}`, {}, content);
}

/** @param {string} text */
function emptyState(text) {
  return h("p.empty", {}, text);
}

/** @param {string} title @param {...Content} content */
function card(title, ...content) {
  return h("section", {"data-key": title}, title && h("h2", {}, title), content);
}

/** @param {number} ms */
function timestamp(ms) {
  return [h("time", {}, dateAndTime(ms)), aside(relativeTime(ms))];
}

/** @param {number} ms the time that is left */
function expiry(ms) {
  return [h("time", {}, timeAfter(ms)), aside(`in ${duration(ms)}`)];
}

/** @param {string} label @param {string} text */
function quotation(label, text) {
  return h("div.quotation", {}, label, h("pre", {tabindex: 0}, text));
}

/**
 * Shows a lockctl command that can be pasted into a shell.
 * @param {...string} args
 */
function command(...args) {
  return h("div.command", {},
    h("code", {}, "lockctl", args.map((arg) => [" ", h("span", {}, shellWord(arg))])),
    h("button", {type: "button", "data-action": "copy"}, "Copy"));
}

/** @param {Record<string, Content>} values by label; empty ones are omitted */
function facts(values) {
  return h("dl", {}, Object.entries(values).map(([label, value]) =>
    value && h("div", {}, h("dt", {}, label), h("dd", {}, value))));
}

/**
 * Omits empty columns. On a narrow screen each row becomes a block, and each cell shows its `data-key`.
 * @template Row
 * @param {Row[]} rows @param {(row: Row) => string | number} keyOf
 * @param {Record<string, (row: Row) => Content>} columns by heading
 */
function table(rows, keyOf, columns) {
  const filled = Object.entries(columns)
    .map(([heading, cellOf]) => ({heading, cells: rows.map((row) => h("div", {}, cellOf(row)))}))
    .filter(({cells}) => cells.some((cell) => cell.hasChildNodes()));
  return h("table", {},
    h("thead", {}, h("tr", {}, filled.map(({heading}) => h("th", {scope: "col"}, heading)))),
    h("tbody", {}, rows.map((row, i) => h("tr", {"data-key": keyOf(row)}, filled.map(({heading, cells}) =>
      h("td", {"data-key": heading}, cells[i].hasChildNodes() && cells[i]))))));
}

/** @param {string} title @param {...Content} controls */
function listHead(title, ...controls) {
  return [h("h1", {}, title), h("div.controls", {}, controls)];
}

/** @param {string} view @param {string} viewTitle @param {string} title */
function detailHead(view, viewTitle, title) {
  return h("div", {}, h("a.back", {href: urlOf(view)}, `‹ ${viewTitle}`), h("h1.name", {}, title));
}

/**
 * An input that is kept in one field of the URL.
 * @param {Place} place @param {string} field @param {string} label
 */
function filterInput(place, field, label) {
  return h("input", {type: "search", name: field, value: place.query.get(field) ?? "", placeholder: label,
    "aria-label": label, autocomplete: "off", spellcheck: "false", "data-key": field});
}

/**
 * A link may have a prefix, which must not filter the list invisibly.
 * @param {Place} place
 */
function nameFilters(place) {
  return [filterInput(place, "contains", "Filter by name"),
    place.query.has("prefix") && filterInput(place, "prefix", "Name starts with")];
}

/** @param {number} total @param {string} noun @param {boolean} isPart */
function totalLine(total, noun, isPart) {
  return h("p.total", {}, `${isPart ? "At least " : ""}${count(total, noun)}`);
}

/**
 * Counts the names of all pages, up to kTotalMax.
 * @param {Fields} fields of the search @param {Found} page @param {string} noun
 */
async function totalOf(fields, page, noun) {
  const all = !fields.after && page.after === null ? page :
    await searchNames({...fields, after: ""}, kTotalMax);
  return totalLine(all.names.length, noun, !isComplete(all));
}

/** @param {Place} place @param {Record<string, string>} states the field `state`, by label */
function stateTabs(place, states) {
  return h("div.tabs", {}, Object.entries(states).map(([label, state]) =>
    h("a", {href: urlWith(place, {state, after: ""}),
      "aria-current": (place.query.get("state") ?? "") === state && "true"}, label)));
}

/**
 * Returns the fields of a search that the URL has.
 * @param {Place} place @returns {Fields}
 */
function searchFields(place) {
  return Object.fromEntries(["prefix", "contains", "state", "after"].map((f) => [f, place.query.get(f)]));
}

/** @param {Place} place @param {string | null} after starts the next page, and is null on the last one */
function pager(place, after) {
  const first = place.query.has("after") && h("a", {href: urlWith(place, {after: ""})}, "« First page");
  const next = after !== null && h("a", {href: urlWith(place, {after}), rel: "next"}, "Next page ›");
  return (first || next) && h("div.pager", {}, first, next);
}

/** @param {number[]} groups */
function missingGroupsNotice(groups) {
  return groups.length > 0 && notice("bad", `This list is incomplete: ${groups.length === 1 ?
    `group ${groups[0]} is` : `groups ${groups.join(", ")} are`} unavailable. `,
    h("a", {href: urlOf("servers")}, "Show servers and groups"));
}

/**
 * @param {Place} place @param {Found} found @param {Content} rows
 * @param {Content} ifUnused is displayed if there are no names and no filter
 */
function searchResult(place, found, rows, ifUnused) {
  const ifEmpty = found.after !== null ? emptyState("No match so far. The next page continues the search.") :
    String(place.query) || found.missing_groups.length ? emptyState("No name in this list matches.") :
    ifUnused;
  return [missingGroupsNotice(found.missing_groups), card("", found.names.length ? rows : ifEmpty),
    pager(place, found.after)];
}

/**
 * Shows the names of other kinds that the filter of a list matches, unless the list has them too.
 * @param {Fields} own the search of the list @param {Found} found
 */
async function otherMatchesCard(own, found) {
  const {prefix, contains} = own;
  if (own.after || !(prefix || contains)) return false;
  /** @type {[string, string, Fields][]} */
  const kinds = [["Locks in use", "locks", {only: "locks", state: "used"}],
    ["Status records", "locks", {state: "recorded"}], ["Jobs", "jobs", {only: "jobs"}],
    ["Pool members", "locks", {only: "members"}]];
  const listed = new Set(found.names.map(({name}) => name));
  const matches = await Promise.all(kinds.map(async ([label, view, {only, state}]) => {
    if (queryOf({only, state}) === queryOf({only: own.only, state: own.state})) return [];
    const {names, after} = await searchNames({only, state, prefix, contains}, listed.size + kRowsPerSummary);
    const others = names.filter(({name}) => !listed.has(name));
    const links = others.slice(0, kRowsPerSummary).map(({name}) => h("div", {}, link(view, name)));
    const hasMore = after !== null || others.length > links.length;
    return links.length ? [[label, [links, hasMore && aside("and possibly more")]]] : [];
  }));
  const byLabel = matches.flat();
  return byLabel.length > 0 && card("Matches in other lists", facts(Object.fromEntries(byLabel)));
}
