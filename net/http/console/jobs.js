// @ts-check
// Scheduled jobs and their runs.

/** @param {Name} name */
function jobBadges({job, late_ms}) {
  const isRunning = job?.runs.at(-1)?.state === "running";
  const result = job?.result;
  const hidesSuccess = (isRunning || late_ms) && result?.state === "done";
  return h("div.badges", {}, isRunning && badge("busy", "Running"),
    result && !hidesSuccess && resultBadge(result),
    late_ms ? badge("warn", `Late by ${duration(late_ms)}`) : "");
}

/**
 * Returns the runs in the order of their periods, and between them the times in which no period ran.
 * @param {Job} job @param {boolean} isLate
 * @returns {{begins: number, ends: number, run?: Run}[]}
 */
function timelineOf(job, isLate) {
  const timeline = [];
  // A rerun can be older than the history, so it does not show that the periods after it were missed.
  let covered = job.runs.find((run) => !run.rerun)?.period_ends_ms ?? Infinity;
  for (const run of [...job.runs].sort((a, b) => a.period_begins_ms - b.period_begins_ms)) {
    if (run.period_begins_ms > covered) timeline.push({begins: covered, ends: run.period_begins_ms});
    timeline.push({begins: run.period_begins_ms, ends: run.period_ends_ms, run});
    covered = Math.max(covered, run.period_ends_ms);
  }
  if (isLate) timeline.push({begins: job.period_ends_ms, ends: serverTime()});
  return timeline;
}

/**
 * One mark for each run, oldest first, and up to three for each gap.
 * @param {Name} name
 */
function runStrip({job, late_ms}) {
  if (!job) return false;
  const period = job.period_ends_ms - job.period_begins_ms;
  const marks = timelineOf(job, Boolean(late_ms)).flatMap(({begins, ends, run}) => {
    if (run) return [{state: run.state, title: `${dateAndTime(run.started_ms)}: ${run.state}`}];
    const length = Math.min(3, Math.max(1, Math.round((ends - begins) / period)));
    const title = `No run from ${dateAndTime(begins)} to ${dateAndTime(ends)}`;
    return Array.from({length}, () => ({state: "missed", title}));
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
  return stripLegend({done: "done", failed: "failed or lost", missed: "missed", running: "running"});
}

/** @param {Job} job */
function nextRun({period_ends_ms}) {
  return [h("time", {}, dateAndTime(period_ends_ms)), aside(`due ${relativeTime(period_ends_ms)}`)];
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
    "Next run": ({job}) => job && nextRun(job),
  });
}

/** @param {Place} place @returns {Page} */
function jobsPage(place) {
  return {
    title: "Jobs",
    head: listHead("Jobs", stateTabs(place, {"All": "", "Failed or late": "failing"}), nameFilters(place)),
    async body() {
      if (!hasLevel(3)) return levelNotice("Jobs", 3);
      const found = await searchNames({...searchFields(place), only: "jobs"}, kRowsPerPage);
      return searchResult(place, found, [jobTable(found.names), runLegend()],
        h("div.advice", {}, "There are no jobs. A job appears after its first scheduled run:",
          command("once", "--every", "day", "NAME", "--", "COMMAND")));
    },
  };
}

/** @param {Job} job @param {boolean} isLate */
function runTable(job, isLate) {
  return table(timelineOf(job, isLate).reverse(), ({begins, run}) => `${begins} ${run?.token}`, {
    "Period": ({begins, ends, run}) => [h("time", {}, dateAndTime(begins)),
      !run && aside(`until ${dateAndTime(ends)}`)],
    "Result": ({run}) => run ? [resultBadge(run), run.rerun && h("span.tag", {}, "rerun"),
      run.attempt > 1 && h("span.tag", {}, `attempt ${run.attempt}`)] : badge("warn", "Missed"),
    "Started": ({run}) => run && h("time", {}, dateAndTime(run.started_ms)),
    "Duration": ({run}) => run && duration(run.duration_ms),
    "Machine": ({run}) => run?.who,
    "Token": ({run}) => run && String(run.token),
  });
}

/** @param {Place} place @returns {Page} */
function jobPage({name}) {
  return {
    title: name,
    head: detailHead("jobs", "Jobs", name),
    async body() {
      if (!hasLevel(3)) return levelNotice("Jobs", 3);
      const view = await readName(name);
      const {job, late_ms} = view;
      if (!job) return notice("plain", "This name is not a job. ", link("locks", name, "Show the lock"));
      return [blockNotices(view),
        late_ms ? notice("warn", `No machine has started the run that was due ${duration(late_ms)} ago. ` +
          "If the job is no longer scheduled, remove it:", command("jobs", name, "--remove")) : "",
        card("", facts({"State": jobBadges(view), "Schedule": job.schedule,
          "Last success": job.last_success_ms === null ? "never" : timestamp(job.last_success_ms),
          "Next run": nextRun(job), "Recent runs": runStrip(view)})),
        holdersCard(view), recordCard("Latest output", view.record?.value ? view.record : null),
        card("Runs", runTable(job, Boolean(late_ms)))];
    },
  };
}
