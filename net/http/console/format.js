// @ts-check
// Numbers, times and shell commands as text.

/** @param {number} value */
function number(value) {
  const digits = value < 10 ? {maximumSignificantDigits: 2} : {maximumFractionDigits: 0};
  return value.toLocaleString("en-US", digits);
}

/** @param {number} n @param {string} one */
function count(n, one, many = `${one}s`) {
  return `${number(n)} ${n === 1 ? one : many}`;
}

/** @param {number} ms */
function duration(ms) {
  const s = Math.round(ms / 1000);
  if (ms < 1000) return `${Math.round(ms)}\u00a0ms`;
  if (s < 100) return `${s}\u00a0s`;
  if (s < 6000) return `${Math.round(s / 60)}\u00a0min`;
  if (s < 172800) return `${Math.round(s / 3600)}\u00a0h`;
  return `${number(Math.round(s / 86400))}\u00a0days`;
}

/**
 * Returns a text such as "2026-03-01 14:05:09" in the browser's time zone.
 * @param {number} ms
 */
function dateAndTime(ms) {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60000);
  // A client can report any number as a time.
  return Number.isNaN(local.getTime()) ? "invalid time" : local.toISOString().slice(0, -5).replace("T", " ");
}

/** @param {number} ms */
function relativeTime(ms) {
  const ahead = ms - serverTime();
  if (Math.abs(ahead) < 1000) return "now";
  return ahead > 0 ? `in ${duration(ahead)}` : `${duration(-ahead)} ago`;
}

/**
 * Removes the escape sequences with which a program colors its output or moves the cursor (ECMA-48 §5.4).
 * @param {string} output
 */
function plainText(output) {
  return output.replace(/\x1b(\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(\x07|\x1b\\)|[ -/]*[0-~])/g, "");
}

/**
 * Quotes an argument for a POSIX shell. Invisible characters become escapes.
 * @param {string} word
 */
function shellWord(word) {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (!/\p{C}/u.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
  const escapes = [...new TextEncoder().encode(word)].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`);
  return `"$(printf '${escapes.join("")}')"`;
}
