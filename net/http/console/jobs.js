// @ts-check
// Scheduled jobs and their runs.

/** @param {Run} run */
function runBadge(run) {
  if (run.reason === "overlong") return badge("bad", "Stopped · overlong");
  return run.reason === "not_started" ? badge("bad", `Not started · exit ${run.code}`) : resultBadge(run);
}

/** @param {Name} name */
function jobBadges({job, health, late_ms, pause, failed_periods_ms = [], refuses_former_schedule}) {
  const isRunning = job?.runs.at(-1)?.state === "running";
  const result = job?.result;
  const earlier = failed_periods_ms.filter((begins) => begins !== result?.period_begins_ms).length;
  const hidesSuccess = (isRunning || late_ms || pause || earlier > 0) && result?.state === "done";
  return h("div.badges", {},
    health === "overlong" ? badge("bad", "Overlong") : isRunning && badge("busy", "Running"),
    job?.runs.length === 0 && badge("plain", "No run yet"),
    pause && badge("plain", "Paused"), result && !hidesSuccess && runBadge(result),
    earlier > 0 && badge("bad", `${count(earlier, "earlier period")} failed`),
    refuses_former_schedule ? badge("bad", "Refuses a former schedule") : "",
    late_ms ? badge("warn", `Late by ${duration(late_ms)}`) : "");
}

/** @typedef {{begins: number, ends: number, run?: Run, skipped?: string}} Span */

/**
 * Returns the runs in the order of their periods, and between them the times in which no period ran.
 * @param {Job} job @param {boolean} isLate
 * @returns {Span[]}
 */
function timelineOf(job, isLate) {
  // A rerun can be older than the history, so it does not show that the periods after it were missed.
  let covered = job.runs.find((run) => !run.rerun)?.period_ends_ms ?? job.period_ends_ms;
  /** @type {Span[]} */
  const known = job.runs.map((run) => ({begins: run.period_begins_ms, ends: run.period_ends_ms, run}));
  for (const {period_begins_ms: begins, period_ends_ms: ends, reason} of job.periods ?? []) {
    if (reason && ends >= covered) known.push({begins, ends, skipped: reason});
  }
  /** @type {Span[]} */
  const timeline = [];
  for (const span of known.sort((a, b) => a.begins - b.begins)) {
    if (span.begins > covered) timeline.push({begins: covered, ends: span.begins});
    const last = timeline.at(-1);
    if (span.skipped && last?.skipped === span.skipped) last.ends = span.ends;
    else timeline.push(span);
    covered = Math.max(covered, span.ends);
  }
  if (isLate && covered < serverTime()) timeline.push({begins: covered, ends: serverTime()});
  return timeline;
}

/**
 * One mark for each run, oldest first, and up to three for each gap.
 * @param {Name} name
 */
function runStrip({job, late_ms}) {
  if (!job) return false;
  const period = job.period_ends_ms - job.period_begins_ms;
  const marks = timelineOf(job, Boolean(late_ms)).flatMap(({begins, ends, run, skipped}) => {
    if (run) return [{state: run.state, title: `${dateAndTime(run.started_ms)}: ${run.state}`}];
    const length = Math.min(3, Math.max(1, Math.round((ends - begins) / period)));
    const title = `No run from ${dateAndTime(begins)} to ${dateAndTime(ends)}`;
    return Array.from({length}, () => ({state: skipped ? "skipped" : "missed", title}));
  });
  return strip(marks.slice(-24));
}

/** @param {{state: string, title: string}[]} marks */
function strip(marks) {
  const states = [...new Set(marks.map((mark) => mark.state))];
  const label = states.map((state) => `${marks.filter((mark) => mark.state === state).length} ${state}`);
  return h("div.strip", {role: "img", "aria-label": label.join(", ")},
    marks.map(({state, title}) => h("i", {"data-state": state, title})));
}

/** @param {Record<string, string>} labels by state */
function stripLegend(labels) {
  return h("p.legend", {}, Object.entries(labels).map(([state, label]) =>
    h("span.strip", {}, h("i", {"data-state": state}), label)));
}

function runLegend() {
  return stripLegend(
    {done: "done", failed: "failed or lost", missed: "missed", skipped: "skipped", running: "running"});
}

/** @param {Name} name */
function nextRun({due_ms = 0, pause}) {
  if (pause?.until_ms === null) return "when it is resumed";
  return [h("time", {}, dateAndTime(due_ms)), aside(`due ${relativeTime(due_ms)}`)];
}

/** @param {Name[]} names */
function jobTable(names) {
  return table(names, ({name}) => name, {
    "Job": ({name, job}) => [link("jobs", name), aside(job?.schedule)],
    "State": jobBadges,
    "Recent runs": runStrip,
    "Last run": ({job}) => {
      const run = job?.runs.at(-1);
      return run && [h("time", {title: dateAndTime(run.started_ms)}, relativeTime(run.started_ms)),
        aside(run.who)];
    },
    "Duration": ({job}) => job?.runs.slice(-1).map((run) => duration(run.duration_ms)),
    "Next run": nextRun,
  });
}

/** @param {Place} place @returns {Page} */
function jobsPage(place) {
  return {
    title: "Jobs",
    head: listHead("Jobs", stateTabs(place, {"All": "", "Failed or late": "failing"}), nameFilters(place)),
    async body() {
      const fields = {...searchFields(place), only: "jobs"};
      const found = await searchNames(fields, kRowsPerPage);
      const total = await totalOf(fields, found, "job");
      return [await otherMatchesCard(fields, found),
        searchResult(place, found, [total, jobTable(found.names), runLegend()],
          h("div.advice", {}, "There are no jobs. A job appears after its first scheduled run:",
            command("once", "--every", "day", "NAME", "--", "COMMAND")))];
    },
  };
}

/** @param {Job} job @param {boolean} isLate */
function runTable(job, isLate) {
  return table(timelineOf(job, isLate).reverse(), ({begins, run}) => `${begins} ${run?.token}`, {
    "Period": ({begins, ends, run}) => [h("time", {}, dateAndTime(begins)),
      !run && aside(`until ${dateAndTime(ends)}`)],
    "Result": ({run, skipped}) => run ? [runBadge(run), run.rerun && h("span.tag", {}, "rerun"),
      run.attempt > 1 && h("span.tag", {}, `attempt ${run.attempt}`), aside(run.warning)] :
      skipped ? badge("plain", `Skipped · ${skipped}`) : badge("warn", "Missed"),
    "Started": ({run}) => run && h("time", {}, dateAndTime(run.started_ms)),
    "Duration": ({run}) => run && duration(run.duration_ms),
    "Machine": ({run}) => run?.who,
    "Token": ({run}) => run && String(run.token),
  });
}

/**
 * Shows the newest run without success, unless a later run of its period has succeeded or is active.
 * @param {Job} job
 */
function failureCard(job) {
  const lastRuns = new Map(job.runs.map((run) => [run.period_begins_ms, run]));
  const run = [...job.runs].reverse().find((one) =>
    lastRuns.get(one.period_begins_ms) === one && (one.state === "failed" || one.state === "lost"));
  return run && card("Last failure",
    facts({"Result": runBadge(run), "Period": dateAndTime(run.period_begins_ms), "Machine": run.who,
      "Warning": run.warning}),
    run.stderr && h("pre", {tabindex: 0, "aria-label": "Standard error"}, plainText(run.stderr)),
    run.state === "failed" && !run.reason && !job.runs.some((one) => one.stderr) &&
      h("div.advice", {}, "No error output is stored. Either the run wrote none, or the job does not use ",
        h("code.flag", {}, "--keep-stderr"), "."));
}

/** @param {Name} view */
function rerunCard({name, rerun}) {
  return rerun?.failed_or_missed && card("Rerun", h("div.advice", {},
    `The period of ${dateAndTime(rerun.period_begins_ms)} is the newest that has failed or was missed. ` +
      "To run it again, with the job's command as COMMAND:",
    command("once", name, ...rerun.flags, "--", "COMMAND")));
}

/** @param {Pause} pause */
function pauseText({account, who, until_ms, reason}) {
  const until = until_ms === null ? "" : ` until ${dateAndTime(until_ms)}`;
  return `Paused by ${clientText(account, who)}${until}${reason && `: ${reason}`}.`;
}

/** @param {Name} view @param {Job} job */
function jobNotices({name, health, late_ms, pause}, job) {
  const active = job.runs.at(-1);
  return [
    late_ms ? notice("warn", `No machine has started the run that was due ${duration(late_ms)} ago. ` +
      "If the job is no longer scheduled, remove it:", command("jobs", name, "--remove")) : "",
    health === "overlong" && active && notice("warn",
      `The run on ${active.who} has lasted ${duration(active.duration_ms)}, and no other can start. ` +
      "If it hangs, end it:", breakCommand(name, active.token)),
    pause && notice("plain", `${pauseText(pause)} To resume it now:`, command("jobs", name, "--resume"))];
}

/** @param {Name} view */
function pauseButton({name, pause}) {
  return isPermitted("writable", name) && h("button", {type: "button",
    "data-action": pause ? "resume" : "pause", "data-name": name, "data-pause": JSON.stringify(pause)},
    pause ? "Resume…" : "Pause…");
}

/** @param {Place} place @returns {Page} */
function jobPage({name}) {
  return {
    title: name,
    head: detailHead("jobs", "Jobs", name),
    async body() {
      /** @type {Name | null} */
      const view = await request(pathOf("jobs", name)).catch(ifNotFound(null));
      if (!view?.job) return notice("plain", "This name is not a job. ", link("locks", name, "Show the lock"));
      const {job} = view;
      return [await blockNotices(view), jobNotices(view, job),
        card("", facts({"State": jobBadges(view), "Schedule": job.schedule,
          "Grace": job.grace_ms !== undefined && duration(job.grace_ms),
          "Maximum hold": job.max_hold_ms !== undefined && duration(job.max_hold_ms),
          "Last success": job.last_success_ms === null ? "never" : timestamp(job.last_success_ms),
          "Next run": nextRun(view), "Recent runs": job.runs.length > 0 && runStrip(view),
          "Action": pauseButton(view)})),
        failureCard(job), rerunCard(view), await holdersCard(view),
        recordCard("Latest output", view.record?.value ? view.record : null),
        (job.runs.length > 0 || Boolean(view.late_ms)) && card("Runs", runTable(job, Boolean(view.late_ms)))];
    },
  };
}
