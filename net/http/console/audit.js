// @ts-check
// The audit trail of the cluster and of one name.

// In these events `who` is the client that holds or waits, which need not have caused the event.
const kHoldEvents = ["granted", "re-entered", "downgraded", "released", "closed", "expired", "over-max",
  "broken", "superseded"];

/** @param {string} what */
function eventBadge(what) {
  if (["broken", "refused"].includes(what)) return badge("bad", what);
  if (["expired", "over-max", "superseded"].includes(what)) return badge("warn", what);
  return badge(what === "granted" ? "busy" : "plain", what);
}

/** @param {AuditEntry[]} entries @param {boolean} showsNames */
function auditTable(entries, showsNames) {
  /** @type {Record<string, (entry: AuditEntry) => Content>} */
  const name = showsNames ? {"Name": (entry) => entry.name ? link("audit", entry.name) : "the cluster"} : {};
  return table(entries, (entry) => entry.number, {
    "Time": ({time_ms}) => h("time", {title: relativeTime(time_ms)}, dateAndTime(time_ms)),
    ...name,
    "Event": (entry) => eventBadge(entry.what),
    "Token": (entry) => entry.token !== null && String(entry.token),
    "Holder": ({what, who}) => kHoldEvents.includes(what) &&
      [who, what === "superseded" && aside("was waiting")],
    "Done by": ({what, who, account}) => clientText(account, kHoldEvents.includes(what) ? "" : who),
    "Details": (entry) => entry.why,
  });
}

/** @param {Fields} fields @returns {Promise<Audit>} */
function readAudit(fields) {
  return request(`/v1/audit${queryOf(fields)}`);
}

/**
 * Shows the newest entries of a name, or of all names if it is empty.
 * @param {string} name
 */
async function historyCard(name) {
  const content = await readAudit({name, limit: 8}).then(({entries, more, missing_groups}) => [
    missingGroupsNotice(missing_groups),
    entries.length ? auditTable(entries, !name) : emptyState("The audit trail has no entries."),
    more && h("a.more", {href: urlOf("audit", name)}, "All events ›")], problemNotice);
  return card("Recent events", content);
}

/** @param {Place} place @returns {Page} */
function auditPage(place) {
  const name = place.name || (place.query.get("name") ?? "");
  const subject = name.startsWith("kv:") ? link("keys", name.slice(3), "Show the key") :
    link("locks", name, "Show the lock");
  return {
    title: place.name ? `Audit trail of ${name}` : "Audit trail",
    head: place.name ? [detailHead("audit", "Audit trail", name), subject] :
      listHead("Audit trail", filterInput(place, "name", "Exact name, or kv:KEY")),
    async body() {
      if (!name && ownPatterns()) {
        return notice("plain", "Your account may see only some names. Enter one of them to see its events.");
      }
      const {entries, more, missing_groups} =
        await readAudit({name, before: place.query.get("after"), limit: kRowsPerPage});
      return [missingGroupsNotice(missing_groups),
        card("", entries.length ? auditTable(entries, !name) : emptyState("The audit trail has no entries.")),
        pager(place, more ? String(entries.at(-1)?.number) : null)];
    },
  };
}
