// @ts-check
// Charts of the metrics that the server has kept.

const kChartSpanMs = 15 * 60000;

/**
 * Rounds up to 1, 2, 4, 6, 10, 20 and so on, so that half of it is round too.
 * @param {number} value
 */
function axisMaximum(value) {
  const ten = 10 ** Math.floor(Math.log10(value));
  return ten * ([1, 2, 4, 6].find((step) => step * ten >= value) ?? 10);
}

/**
 * A line has a gap where nothing was measured.
 * @param {string} title @param {MetricHistory} history @param {Record<string, string>} fields by label
 * @param {number} leastMaximum
 */
function chart(title, {points, interval_ms}, fields, leastMaximum) {
  const [left, right, top, bottom] = [42, 276, 8, 92];
  const shown = points.filter((point) => point.age_ms <= kChartSpanMs);
  const values = shown.flatMap((point) => Object.values(fields).map((field) => point[field] ?? 0));
  const maximum = axisMaximum(Math.max(leastMaximum, ...values));
  // The time axis grows with the history, so that the charts of a new server are filled too.
  const minutes = Math.max(1, Math.ceil((shown[0]?.age_ms ?? 0) / 60000));
  /** @param {number} value */
  const y = (value) => (bottom - (bottom - top) * value / maximum).toFixed(1);
  /** @param {string} field */
  const pathOf = (field) => shown.map((point, i) => {
    const [value, previous] = [point[field], shown[i - 1]];
    if (value === null) return "";
    const at = `${(right - (right - left) * point.age_ms / (minutes * 60000)).toFixed(1)} ${y(value)}`;
    const continues = previous && previous[field] !== null &&
      previous.age_ms - point.age_ms < 3 * interval_ms;
    return continues ? `L${at}` : `M${at}h0`;
  }).join("");
  const legend = Object.entries(fields).map(([label, field], i) => {
    const value = shown.at(-1)?.[field] ?? null;
    return h(`span.series${i}`, {}, `${label} `, h("b", {}, value === null ? "–" : number(value)));
  });
  return h("figure", {}, h("figcaption", {}, h("div", {}, title), legend),
    h("svg", {viewBox: "0 0 280 110", role: "img", "aria-label": `${title}, last ${minutes} min`},
      [0, maximum / 2, maximum].map((value) => [h("line", {x1: left, x2: right, y1: y(value), y2: y(value)}),
        h("text", {x: left - 6, y: y(value), dy: 4, "text-anchor": "end"},
          value.toLocaleString("en-US", {notation: "compact", maximumSignificantDigits: 2}))]),
      h("text", {x: left, y: 107}, `${minutes} min ago`),
      h("text", {x: right, y: 107, "text-anchor": "end"}, "now"),
      Object.values(fields).map((field, i) => h(`path.series${i}`, {d: pathOf(field)}))));
}

async function chartsCard() {
  /** @param {MetricHistory} history */
  const charts = (history) => h("div.charts", {},
    chart("Commands per second", history, {now: "commands_per_s"}, 2),
    chart(cluster.groups.length > 1 ? "Locks in the fullest group" : "Locks", history,
      {"in use": "locks", "waiters": "waiters"}, 2),
    chart("Request latency (ms)", history, {median: "request_p50_ms", p99: "request_p99_ms"}, 1),
    chart("Disk sync latency (ms)", history, {median: "sync_p50_ms", p99: "sync_p99_ms"}, 1));
  return card("Load on this server", await request("/v1/metrics").then(charts, problemNotice));
}
