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

/**
 * Rounds down, so that nothing expires earlier than the page says.
 * @param {number} ms
 */
function duration(ms) {
  const [s, minutes, hours, days] = [1e3, 60e3, 3600e3, 86400e3].map((unit) => Math.floor(ms / unit));
  if (ms < 1000) return `${Math.floor(ms)}\u00a0ms`;
  if (s < 100) return `${s}\u00a0s`;
  if (minutes < 100) return `${minutes}\u00a0min`;
  if (hours < 48) return `${hours}\u00a0h${minutes % 60 ? ` ${minutes % 60}\u00a0min` : ""}`;
  return `${number(days)}\u00a0days`;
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
function timeOfDay(ms) {
  return dateAndTime(ms).slice(11);
}

/** @param {number} ms */
function relativeTime(ms) {
  const ahead = ms - serverTime();
  if (Math.abs(ahead) < 1000) return "now";
  return ahead > 0 ? `in ${duration(ahead)}` : `${duration(-ahead)} ago`;
}

/**
 * Returns the date and time that is this far ahead.
 * @param {number} ms
 */
function timeAfter(ms) {
  return dateAndTime(serverTime() + ms);
}

/** @param {string | null | undefined} account @param {string} who the process or the address */
function clientText(account, who) {
  return account && who ? `${account} (${who})` : account || who;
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
