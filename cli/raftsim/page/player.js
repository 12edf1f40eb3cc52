// @ts-check
// Steps through the runs of a report, and scrolls its pictures to their failures. Text always becomes a text node,
// so a name is never read as markup.
"use strict";

/**
 * `spec` is a tag with optional classes, such as "td.new".
 * @param {string} spec @param {Record<string, string | number>} [attributes] @param {...(Node | string)} content
 */
function h(spec, attributes = {}, ...content) {
  const [tag, ...classes] = spec.split(".");
  // The namespace is that of an <svg> in the page.
  const made = ["rect", "line", "text", "circle", "title"].includes(tag) ?
    document.createElementNS(document.querySelector("svg")?.namespaceURI ?? null, tag) : document.createElement(tag);
  made.classList.add(...classes.filter(Boolean));
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...content);
  return made;
}

/** @param {number} micros */
function timeText(micros) {
  return `${Math.floor(micros / 1e6)}.${String(micros % 1e6).padStart(6, "0")}s`;
}

/** @param {number} first @param {number} last */
function rangeText(first, last) {
  return first === last ? `${first}` : `${first}–${last}`;
}

/**
 * Returns the index of the last element whose time is at most `at`, or -1.
 * @template T @param {T[]} sorted @param {number} at @param {(element: T) => number} timeOf
 */
function lastUpTo(sorted, at, timeOf) {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if (timeOf(sorted[middle]) <= at) low = middle + 1; else high = middle;
  }
  return low - 1;
}

/** @param {ServerState} before @param {ServerState} now @returns {[text: string, isNotable: boolean][]} */
function differences(before, now) {
  /** @type {[string, boolean][]} */
  const found = [];
  const last = now.log.at(-1)?.[1] ?? 0;
  const kept = now.overwritten ? now.overwritten[0] - 1 : before.log.at(-1)?.[1] ?? before.snapshot;
  if (now.role !== before.role || now.term !== before.term) {
    found.push([now.commit < 0 ? `is ${now.role}` : `is ${now.role} in term ${now.term}`,
      ["candidate", "leader"].includes(now.role)]);
  }
  if (now.commit < 0 || before.commit < 0) return found;
  if (now.vote && (now.vote !== before.vote || now.term !== before.term)) found.push([`votes for ${now.vote}`, false]);
  if (now.overwritten) found.push([`overwrites ${rangeText(...now.overwritten)} of its log`, true]);
  if (last > kept) found.push([`appends ${rangeText(Math.max(kept + 1, now.log[0][0]), last)} to its log`, false]);
  if (now.durable > before.durable) found.push([`has its log on disk up to ${now.durable}`, false]);
  if (now.commit > before.commit) found.push([`commits up to ${now.commit}`, false]);
  if (now.snapshot !== before.snapshot) found.push([`has a snapshot up to ${now.snapshot}`, false]);
  return found;
}

// The recorded states and messages of one run.
class RecordedRun {
  /** @param {RunData} data */
  constructor(data) {
    const texts = data.texts;
    this.data = data;
    /** @type {ServerState[][]} */
    this.states = data.servers.map(() => []);
    /** @type {Change[]} */
    this.changes = data.notes.map(([at, text, isNotable]) => ({at, text, isNotable}));
    for (const row of data.states) {
      const [at, server, role, term, vote, commit, log, snapshot, durable, clockJumps, overwritten] = row;
      const state = {
        at, role: texts[role], term, vote: texts[vote], commit, log, snapshot, durable, clockJumps, overwritten,
      };
      const before = this.states[server].at(-1);
      this.states[server].push(state);
      if (!before || this.periodOf(before.at) !== this.periodOf(at)) continue;
      for (const [text, isNotable] of differences(before, state))
        this.changes.push({at, text: `${data.servers[server]} ${text}`, isNotable});
    }
    this.changes.sort((a, b) => a.at - b.at);
    /** @type {Message[]} */
    this.messages = data.messages.map(([sent, delay, from, to, kind, details]) =>
      ({sent, arrived: delay < 0 ? null : sent + delay, from, to, kind: texts[kind], details: texts[details]}));
  }

  /** @param {number} at */
  periodOf(at) {
    const period = this.data.periods[lastUpTo(this.data.periods, at, ([from]) => from)];
    return period && at <= period[1] ? period : undefined;
  }

  /** @param {number} server @param {number} at */
  stateAt(server, at) {
    return this.states[server][Math.max(0, lastUpTo(this.states[server], at, (state) => state.at))];
  }

  /**
   * Returns how far the clock of a server has run ahead since the start, as `off by` in `raftsim replay --state`.
   * @param {number} server @param {number} at
   */
  clockText(server, at) {
    const micros = this.stateAt(server, at).clockJumps + at * this.data.driftsPpm[server] / 1e6;
    return `${micros < 0 ? "-" : "+"}${timeText(Math.floor(Math.abs(micros)))}`;
  }

  /** @param {Message} message */
  messageText(message) {
    const names = this.data.servers;
    return `${names[message.from]} → ${names[message.to]}: ${message.kind}, ${message.details}` +
      (message.arrived === null ? " (never arrives)" : "");
  }
}

/**
 * Divides the newest log indexes into columns, so that each has one term and one commit status on every server.
 * @param {ServerState[]} states @param {number} count @returns {[first: number, last: number][]}
 */
function logColumns(states, count) {
  const ranges = states.flatMap((state) => state.log);
  if (!ranges.length) return [];
  const first = Math.min(...ranges.map((range) => range[0]));
  const end = Math.max(...ranges.map((range) => range[1])) + 1;
  const cuts = new Set(ranges.flatMap(([from, to]) => [from, to + 1]));
  for (const state of states) {
    for (const cut of [state.commit + 1, state.overwritten ? state.overwritten[0] : 0]) {
      if (cut > first && cut < end) cuts.add(cut);
    }
  }
  for (let index = end; index > first && cuts.size <= count; --index) cuts.add(index);
  const sorted = [...cuts].sort((a, b) => a - b).slice(-4 * count);
  return sorted.slice(1).map((cut, i) => [sorted[i], cut - 1]);
}

class Player {
  /** @param {Element} root */
  constructor(root) {
    this.root = root;
    this.run = new RecordedRun(JSON.parse(this.part("script").textContent ?? ""));
    this.slider = /** @type {HTMLInputElement} */ (this.part("input[type=range]"));
    this.events = /** @type {HTMLSelectElement} */ (this.part("select"));
    this.heartbeats = /** @type {HTMLInputElement} */ (this.part("input[type=checkbox]"));
    /** @type {number[]} */
    this.steps = [];
    /** @type {Message[]} */
    this.messages = [];
    this.timer = 0;
    this.part(".player").hidden = false;
    this.listen();
    this.findSteps(this.run.data.start);
  }

  /** @param {string} selector */
  part(selector) {
    return /** @type {HTMLElement} */ (this.root.querySelector(selector));
  }

  get step() { return Number(this.slider.value); }
  get now() { return this.steps[this.step]; }

  listen() {
    const {events, run} = this;
    events.append(h("option", {value: ""}, "Jump to…"),
      ...run.changes.filter((change) => change.isNotable && run.periodOf(change.at))
        .map((change) => h("option", {value: change.at}, `${timeText(change.at)} ${change.text}`)));
    events.onchange = () => { if (events.value) this.goTo(Number(events.value)); };
    this.slider.oninput = () => this.show(this.step);
    this.heartbeats.onchange = () => this.findSteps(this.now);
    this.part(".back").onclick = () => this.show(this.step - 1);
    this.part(".next").onclick = () => this.show(this.step + 1);
    this.part(".play").onclick = () => this.setPlaying(!this.timer);
    addEventListener("resize", () => this.show(this.step));
    this.root.addEventListener("click", (event) => this.onClick(/** @type {MouseEvent} */ (event)));
  }

  /** @param {MouseEvent} event */
  onClick(event) {
    const target = /** @type {Element} */ (event.target);
    const link = target.closest("[data-at]");
    if (link) this.goTo(Number(link.getAttribute("data-at")));
    if (link) this.part(".player").scrollIntoView({block: "nearest"});
    const told = target.closest(".wide, .picture")?.nextElementSibling;
    if (!target.closest("svg") || !told?.matches(".told")) return;
    const shape = target.closest("g") ?? target;
    const lines = [shape.querySelector(shape.matches("g") ? "title" : ":scope > title")?.textContent];
    if (target.closest(".overview")) {
      const at = this.clickedTime(event, shape);
      if (this.run.periodOf(at)) this.goTo(at); else lines.push("The slider does not cover this time.");
    }
    told.textContent = lines.filter(Boolean).join(". ") || "Click a bar or a mark for details.";
  }

  /**
   * A pixel covers many steps, so the time under the pointer is moved into the period of the bar or mark.
   * @param {MouseEvent} event @param {Element} shape
   */
  clickedTime(event, shape) {
    const axis = this.part(".overview .span").getBoundingClientRect();
    const end = this.run.data.end;
    const [from, until] = [shape.getAttribute("data-from") ?? 0, shape.getAttribute("data-until") ?? end].map(Number);
    return Math.max(from, Math.min(until, (event.clientX - axis.left) / axis.width * end));
  }

  /** @param {boolean} plays */
  setPlaying(plays) {
    clearInterval(this.timer);
    if (plays && this.step + 1 === this.steps.length) this.show(0);
    const advance = () => this.step + 1 < this.steps.length ? this.show(this.step + 1) : this.setPlaying(false);
    this.timer = plays ? setInterval(advance, 500) : 0;
    this.part(".play").textContent = plays ? "Pause" : "Play";
  }

  /** @param {number} at */
  findSteps(at) {
    const run = this.run;
    this.messages = run.messages.filter((message) => this.heartbeats.checked || !message.kind.startsWith("Heartbeat"));
    const times = [...run.data.periods.flat(), ...run.changes.map((change) => change.at),
      ...this.messages.flatMap((message) => [message.sent, message.arrived ?? message.sent])];
    this.steps = [...new Set(times)].filter((time) => run.periodOf(time)).sort((a, b) => a - b);
    this.slider.max = String(this.steps.length - 1);
    this.goTo(at);
  }

  /** @param {number} at */
  stepOf(at) { return Math.max(0, lastUpTo(this.steps, at, (time) => time)); }
  /** @param {number} at */
  goTo(at) { this.show(this.stepOf(at)); }

  /** @param {number} step */
  show(step) {
    this.slider.value = String(step);
    const {run, now} = this;
    const states = run.data.servers.map((_, server) => run.stateAt(server, now));
    this.part("output").textContent = timeText(now);
    this.slider.setAttribute("aria-valuetext", timeText(now));
    if (Number(this.events.value) !== now) this.events.value = "";
    this.showCursor();
    this.showWindow();
    this.showLogs(states);
    this.showServers(states);
    const received = this.messages.filter((message) => message.arrived === now);
    this.showList(".changes", [...received.map((message) => `received ${run.messageText(message)}`),
      ...run.changes.filter((change) => change.at === now).map((change) => change.text)]);
    this.showList(".flying", this.messages.filter((message) => message.sent === now ||
      (message.sent < now && (message.arrived ?? 0) > now)).map((message) => run.messageText(message)));
  }

  /** @param {string} selector @param {string[]} lines */
  showList(selector, lines) {
    const shown = lines.length > 12 ? [...lines.slice(0, 11), `and ${lines.length - 11} more`] : lines;
    this.part(selector).replaceChildren(...(shown.length ? shown : ["none"]).map((line) => h("li", {}, line)));
  }

  showCursor() {
    const axis = this.part(".overview .span");
    const [left, right] = ["x1", "x2"].map((name) => Number(axis.getAttribute(name)));
    for (const name of ["x1", "x2"])
      this.part(".overview .now")
        .setAttribute(name, String(left + (right - left) * this.now / (this.run.data.end || 1)));
  }

  // Draws only the steps around the current one, so that the cost does not depend on the length of the run.
  showWindow() {
    const [names, stepWidth, laneHeight, bar] = [64, 34, 52, 18];
    const {run, steps} = this;
    const svg = this.part(".window");
    const width = this.part(".player").clientWidth;
    const height = run.data.servers.length * laneHeight - laneHeight + bar + 8;
    const count = Math.max(3, Math.floor((width - names) / stepWidth));
    const [from, until] = run.periodOf(this.now) ?? [0, 0];
    const first = Math.max(this.stepOf(from), this.step - (count >> 1));
    const last = Math.min(this.stepOf(until), first + count - 1);
    const x = (/** @type {number} */ step) => names + (step - first) * stepWidth;
    const y = (/** @type {number} */ server) => 4 + server * laneHeight;
    const shapes = [];
    for (const [server, name] of run.data.servers.entries()) {
      shapes.push(h("text.name", {x: 0, y: y(server) + 13}, name));
      const label = (/** @type {number} */ step) => {
        const {role, term, commit} = run.stateAt(server, steps[step]);
        return commit < 0 ? role : `${role}, term ${term}`;
      };
      for (let begin = first, end = first; begin <= last; begin = end) {
        while (end <= last && label(end) === label(begin)) ++end;
        const {role, term} = run.stateAt(server, steps[begin]);
        const kind = role.replace("pre-", "").replace("learner", "follower").replaceAll(" ", ".");
        const classes = `${kind}.hue${term % 3}`;
        shapes.push(h(`rect.${classes}`, {x: x(begin), y: y(server), width: x(end) - x(begin) - 1, height: bar},
          h("title", {}, label(begin))));
        const fitting = [label(begin), `term ${term}`].find((text) => text.length * 6.5 < x(end) - x(begin));
        shapes.push(h(`text.on.${classes}`, {x: x(begin) + 4, y: y(server) + 13}, fitting ?? ""));
      }
    }
    const labelled = new Set();
    for (const message of this.messages) {
      if (message.sent > steps[last] || (message.arrived ?? message.sent) < steps[first]) continue;
      const isDown = message.to > message.from;
      const [x1, y1] = [x(Math.max(first, this.stepOf(message.sent))), y(message.from) + (isDown ? bar : 0)];
      const [x2, y2] = message.arrived === null ? [x1 + (isDown ? 14 : 10), y1 + (isDown ? 22 : -22)] :
        [x(this.stepOf(message.arrived)), y(message.to) + (isDown ? 0 : bar)];
      const kind = message.kind.includes("Vote") ? "message.vote" : "message";
      shapes.push(h(`line.${kind}`, {x1, y1, x2, y2}, h("title", {}, run.messageText(message))),
        message.arrived === null ? h("text.lost", {x: x2 - 4, y: y2 + 4}, "×")
          : h(`circle.${kind}`, {cx: x2, cy: y2, r: 2}));
      const place = `${message.from} ${message.sent}`;
      if (message.sent !== this.now || labelled.has(place)) continue;
      labelled.add(place);
      shapes.push(h("text.said", {x: x1 + 6, y: y1 + (isDown ? 12 : -5)}, message.kind));
    }
    shapes.unshift(h("line.now", {x1: x(this.step), y1: 0, x2: x(this.step), y2: height}));
    svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
    svg.replaceChildren(...shapes);
  }

  /** @param {ServerState[]} states */
  showLogs(states) {
    const columns = logColumns(states, Math.max(4, Math.floor(this.part(".player").clientWidth / 52) - 2));
    const rows = states.map((state, server) => h("tr", {}, h("th", {scope: "row"}, this.run.data.servers[server]),
      ...columns.map(([first]) => {
        const term = state.log.find((range) => range[0] <= first && first <= range[1])?.[2];
        const isOverwritten = state.at === this.now && state.overwritten &&
          state.overwritten[0] <= first && first <= state.overwritten[1];
        const classes = term === undefined ? "" : `entry.hue${term % 3}.${first > state.commit ? "open" : ""}`;
        return h(`td.${classes}.${isOverwritten ? "overwritten" : ""}`, {},
          String(term ?? (first <= state.snapshot ? "snapshot" : "")));
      })));
    this.part(".logs").replaceChildren(h("tr", {}, h("th", {}, "log index"),
      ...columns.map(([first, last]) => h("th", {scope: "col"}, rangeText(first, last)))), ...rows);
  }

  /** @param {ServerState[]} states */
  showServers(states) {
    const titles = ["role", "term", "voted for", "commit index", "on disk", "clock off by"];
    const cells = (/** @type {ServerState} */ state) => [state.role, state.term, state.vote || "–",
      state.commit < 0 ? "–" : state.commit, `up to ${state.durable}`].map(String);
    const rows = states.map((state, server) => {
      const before = cells(this.run.stateAt(server, this.now - 1));
      return h("tr", {}, h("th", {scope: "row"}, this.run.data.servers[server]), ...cells(state).map((cell, i) =>
        h(cell === before[i] ? "td" : "td.new", {}, cell)), h("td.clock", {}, this.run.clockText(server, this.now)));
    });
    this.part(".servers")
      .replaceChildren(h("tr", {}, h("th"), ...titles.map((title) => h("th", {scope: "col"}, title))), ...rows);
  }
}

/**
 * Centers all parts of the failure if they fit, or else its shaded period. If that is too wide too, shows its end.
 * @param {Element} view
 */
function scrollToFailure(view) {
  const frame = view.getBoundingClientRect();
  const spans = ["rect.focus, rect.conflict, rect.hold.wrong", "rect.focus"]
    .map((selector) => [...view.querySelectorAll(selector)].map((shape) => shape.getBoundingClientRect()))
    .filter((boxes) => boxes.length)
    .map((boxes) => [Math.min(...boxes.map((box) => box.left)), Math.max(...boxes.map((box) => box.right))]);
  if (!spans.length) return;
  const fitting = spans.find(([left, right]) => right - left <= frame.width);
  if (fitting) view.scrollLeft += (fitting[0] + fitting[1] - frame.left - frame.right) / 2;
  else view.scrollLeft += spans[spans.length - 1][1] - frame.right + 40;
}

/**
 * Keeps the names of the lanes and the labels of the bars in view while a picture scrolls. Returns a function that
 * places them at once.
 * @param {Element} view
 */
function pinLabels(view) {
  const svg = /** @type {SVGSVGElement} */ (view.querySelector("svg"));
  const names = /** @type {SVGGElement | null} */ (svg.querySelector(".pinned"));
  const labels = [.../** @type {NodeListOf<SVGTextElement>} */ (svg.querySelectorAll("text.on"))].map((text) => {
    // A long bar is followed by several labels, and each moves at most up to the next.
    /** @type {Element | null} */
    let bar = text;
    while (bar?.matches("text")) bar = bar.previousElementSibling;
    const next = text.nextElementSibling;
    const end = next?.matches("text.on") ? Number(next.getAttribute("x")) :
      Number(bar?.getAttribute("x")) + Number(bar?.getAttribute("width"));
    const {x, width} = text.getBBox();
    return {text, x: x - 4, free: end - x - width - 4, isRepeated: next?.matches("text.on")};
  });
  const namesWidth = names?.getBBox().width ?? 0;
  const pin = () => {
    const left = view.scrollLeft / (svg.getScreenCTM()?.a ?? 1);
    names?.setAttribute("transform", `translate(${left})`);
    for (const {text, x, free, isRepeated} of labels) {
      const shift = left + namesWidth - x;
      text.setAttribute("transform", `translate(${Math.max(0, Math.min(shift, free))})`);
      text.style.visibility = isRepeated && shift > Math.max(0, free - 12) ? "hidden" : "";
    }
  };
  view.addEventListener("scroll", pin);
  return pin;
}

for (const root of document.querySelectorAll(".run")) new Player(root);
for (const view of document.querySelectorAll(".scroll, .wide:has(> .overview)")) {
  const pin = pinLabels(view);
  // This also runs once at the start.
  new ResizeObserver(() => { scrollToFailure(view); pin(); }).observe(view);
}
