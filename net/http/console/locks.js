// @ts-check
// The list of locks, and the holders, wait queue and blocks of one name.

/** @param {Name} lock */
function lockBadge(lock) {
  if (lock.blocked_for_ms) return badge("bad", "Blocked");
  if (!lock.holders.length) return badge("plain", "Free");
  const [{mode, limit}] = lock.holders;
  if (limit) return badge("busy", `Held ${number(lock.holder_count)} of ${number(limit)}`);
  return badge("busy", mode === "shared" ? `Shared by ${number(lock.holder_count)}` : "Held");
}

/**
 * Says whether the name is also a job or a pool member.
 * @param {Name} lock
 */
function roleLinks(lock) {
  return [lock.job && h("a.tag", {href: urlOf("jobs", lock.name)}, "job"),
    lock.member?.pool && h("a.tag", {href: urlOf("pools", lock.member.pool)}, `pool ${lock.member.pool}`)];
}

/**
 * The block after the break of a hold without expiry is reported as 50 years.
 * @param {number} ms
 */
function blockLength(ms) {
  return ms > 25 * 365 * 86400e3 ? "without a time limit" : `until ${timeAfter(ms)} at the latest`;
}

/** @param {Name} lock */
function holderSummary({holders: [first], holder_count, blocked_for_ms}) {
  if (!first) return blocked_for_ms ? aside(`blocked ${blockLength(blocked_for_ms)}`) : "";
  return [h("bdi", {}, first.who), first.owner && aside(`Owner: ${first.owner}`),
    holder_count > 1 && ` and ${number(holder_count - 1)} more`, aside(first.note)];
}

/** @param {Name[]} locks */
function lockTable(locks) {
  return table(locks, (lock) => lock.name, {
    "Name": (lock) => [link("locks", lock.name), roleLinks(lock)],
    "State": lockBadge,
    "Holder": holderSummary,
    "Token": (lock) => lock.holders[0] && String(lock.holders[0].token),
    "Held for": (lock) => lock.holders[0] && duration(lock.holders[0].held_for_ms),
    "Waiting": (lock) => lock.waiters > 0 && badge("warn", number(lock.waiters)),
  });
}

/** @param {{state: string, code: number | null}} result of a status record or a run */
function resultBadge({state, code}) {
  if (state === "failed") return badge("bad", code === null ? "Failed" : `Failed · exit ${code}`);
  if (state === "lost") return badge("bad", "Lost");
  if (state === "done") return badge("good", "Done");
  return state === "running" ? badge("busy", "Running") : badge("plain", state);
}

/** @param {StatusRecord} record */
function recordExpiry({left_ms}) {
  return left_ms === null ? "not while it is held" : expiry(left_ms);
}

/** @param {Name[]} names */
function recordTable(names) {
  return table(names, ({name}) => name, {
    "Name": (lock) => [link("locks", lock.name), roleLinks(lock)],
    "State": ({record}) => record && resultBadge(record),
    "Value": ({record}) => record?.value && h("div.excerpt", {}, plainText(record.value).slice(0, 200)),
    "Writer": ({record}) => record?.writer,
    "Written": ({record}) => record && timestamp(serverTime() - record.age_ms),
    "Expires": ({record}) => record && recordExpiry(record),
  });
}

/** @param {Fields} fields @returns {Fields} */
function lockSearch(fields) {
  const only = fields.state !== "recorded" ? "locks" : "";
  return {...fields, only, state: fields.state || "used"};
}

/** @param {Place} place @returns {Page} */
function locksPage(place) {
  const states = {"In use": "", "Contended": "contended", "Blocked": "blocked", "Status records": "recorded"};
  return {
    title: "Locks",
    head: listHead("Locks", stateTabs(place, states), nameFilters(place)),
    async body() {
      const fields = lockSearch(searchFields(place));
      const found = await searchNames(fields, kRowsPerPage);
      const rows = fields.state === "recorded" ?
        [await totalOf(fields, found, "status record"), recordTable(found.names)] :
        [await totalOf(fields, found, "lock"), lockTable(found.names)];
      const ifUnused = emptyState(ownPatterns() ? "None of your locks is held." : "No locks are held.");
      return [await otherMatchesCard(fields, found), searchResult(place, found, rows, ifUnused)];
    },
  };
}

/** @param {string} name @param {number} token @param {...string} flags */
function breakCommand(name, token, ...flags) {
  return command("break", name, `--token=${token}`, "--reason=manual", ...flags);
}

/**
 * Explains why no client can acquire the name, and what frees it.
 * @param {Name} lock
 */
async function blockNotices({name, blocked_for_ms, blocks = [], grace_period_ms}) {
  if (!blocked_for_ms) return [];
  const causes = await Promise.all(blocks.map(async ({token, left_ms, broken}) => broken ?
    [`The hold with token ${token} was broken. Unless its holder releases it, it keeps the lock ` +
      `${blockLength(left_ms)}. If the holder is dead, free the lock now: `,
    await freeButton(name, token), breakCommand(name, token, "--now")] :
    [`The hold with token ${token} ended uncleanly. Its lock delay expires at ${timeAfter(left_ms)} and ` +
      "cannot be shortened."]));
  if (grace_period_ms) {
    causes.push([`The grace period after a recovery or restore expires at ${timeAfter(grace_period_ms)}. ` +
      "If all clients of the old cluster have stopped, end it now:", command("grace", "end")]);
  }
  if (!causes.length) {
    causes.push([`The lock is free at ${timeAfter(blocked_for_ms)} at the latest. If a hold was broken, ` +
      "pass its token from the audit trail to lockctl break --now.", command("audit", name)]);
  }
  return causes.map((cause) => notice("bad", h("b", {}, "Blocked. "), cause));
}

/**
 * Explains the oldest hold without expiry, which a killed script may have left behind.
 * @param {Name} lock
 */
function endlessNotice({name, holders}) {
  const holder = holders.find(({left_ms}) => left_ms === null);
  return holder && notice("warn", h("b", {}, "No expiry. "),
    `The hold with token ${holder.token} is ${duration(holder.held_for_ms)} old, and lasts until it is released ` +
      "or broken. With lockctl acquire --while-pid $$, a lock is freed when its script ends. " +
      "If the work under this hold has ended, free the lock:",
    holder.entries === 1 && !holder.account ? command("release", name, `--token=${holder.token}`) :
      breakCommand(name, holder.token, "--now"));
}

/** @param {string[]} names */
function otherLocks(names) {
  return names.length > 0 && aside(["with ", names.map((name, i) => [i > 0 && ", ", link("locks", name)])]);
}

/** @param {Name} lock */
async function holdersCard({name, holders: listed, holder_count}) {
  if (!listed.length) return false;
  const holders = await Promise.all(listed.map(async (one) => ({...one, kind: await kindOfHold(name, one)})));
  return card("Holders",
    table(holders, (holder) => holder.token, {
      "Holder": (holder) => [holder.who, aside(holder.owner && `Owner: ${holder.owner}`), aside(holder.note),
        aside(holder.kept_for && `Kept for processes that its script has left: ${holder.kept_for}`)],
      "Account": (holder) => holder.account,
      "Token": (holder) => String(holder.token),
      "Mode": (holder) => [holder.mode, otherLocks(holder.with)],
      "Acquired": (holder) => timestamp(serverTime() - holder.held_for_ms),
      "Lease expires": ({left_ms, kind}) => left_ms === null ? "never" :
        [expiry(left_ms), h("div.aside.renewal", {}, kHoldKinds[kind].renewal)],
      "Action": (holder) => breakButton(name, holder, holder.kind),
    }),
    holder_count > holders.length && emptyState(`and ${number(holder_count - holders.length)} more`));
}

/** @param {Waiter[]} line the first ones @param {number} waiters */
function waiterTable(line, waiters) {
  return [
    line.length > 0 && table(line.map((waiter, i) => ({...waiter, position: i + 1})), (w) => w.position, {
      "Position": (waiter) => `#${waiter.position}`,
      "Waiter": (waiter) => [waiter.who, aside(waiter.note)],
      "Mode": (waiter) => [waiter.mode, otherLocks(waiter.with ?? [])],
    }),
    waiters > line.length && emptyState(`${count(waiters, "waiter")} in total`)];
}

/** @param {Name} name a pool or one of its members */
function poolQueueCard({pool_line = [], pool_waiters = 0}) {
  return pool_waiters > 0 && card("Waiting for the pool", waiterTable(pool_line, pool_waiters));
}

/** @param {Name} lock */
function queueCard({name, line = [], waiters, holders}) {
  if (!waiters) return false;
  return card("Wait queue", waiterTable(line, waiters),
    holders.length === 1 && holders[0].left_ms !== null && h("div.advice", {}, "If the holder is stuck, this command ends its hold:",
      breakCommand(name, holders[0].token)));
}

/** @param {string} title @param {StatusRecord | null} record */
function recordCard(title, record) {
  return record && card(title,
    facts({"State": resultBadge(record), "Writer": record.writer,
      "Written": timestamp(serverTime() - record.age_ms), "Expires": recordExpiry(record),
      "Warning": record.warning}),
    record.value && h("pre", {tabindex: 0}, plainText(record.value)));
}

/** @param {Place} place @returns {Page} */
function lockPage({name}) {
  return {
    title: name,
    head: detailHead("locks", "Locks", name),
    async body() {
      const [lock, history] = await Promise.all([readName(name), historyCard(name)]);
      const drained = lock.member?.drained;
      return [h("p.summary", {}, lockBadge(lock), roleLinks(lock), lock.member && labelTags(lock.member)),
        await blockNotices(lock), endlessNotice(lock),
        drained && notice("warn", h("b", {}, "Drained: "), drained), await holdersCard(lock), queueCard(lock),
        poolQueueCard(lock), recordCard("Status record", lock.record), history];
    },
  };
}
