// @ts-check
// Opens a dialog, sends its change, and reports the outcome: on the page if the dialog has been closed.

// A server replies within 10 s, but a proxy or the network can hold a request for longer.
const kChangeTimeoutMs = 30000;

// Counts the openings, so that a late reply finds out that its dialog now has another subject.
let dialogOpenings = 0;

/** The subject of a dialog has changed since it was opened. */
class Outdated extends Error {
  /**
   * @param {string} message @param {DOMStringMap} subject is what the next submission is about
   * @param {Content} [details]
   */
  constructor(message, subject, details) {
    super(message);
    this.subject = subject;
    this.details = details;
  }
}

/** @param {string} selector */
function dialogElement(selector) {
  return /** @type {HTMLDialogElement} */ (element(selector));
}

/**
 * Text that is typed during the wait would be lost when a success closes the dialog.
 * @param {string} selector @param {boolean} isWaiting
 */
function setWaiting(selector, isWaiting) {
  for (const field of element(selector).querySelectorAll("input, textarea")) {
    field.toggleAttribute("readonly", isWaiting);
  }
  inputElement(`${selector} button:not([type])`).disabled = isWaiting;
  show(element(`${selector} [role=alert]`), "");
}

/**
 * @param {string} selector @param {string} title
 * @param {DOMStringMap} subject is what the dialog is about; it does not follow a refresh of the page.
 * @param {Record<string, string>} [texts] the values of its fields by id, unless it has a draft
 */
function openDialog(selector, title, subject, texts = {}) {
  const dialog = dialogElement(selector);
  const draft = openDraft(dialog, subject);
  ++dialogOpenings;
  Object.assign(dialog.dataset, draft?.subject ?? subject);
  dialog.querySelector("form")?.reset();
  for (const [id, text] of Object.entries(draft?.texts ?? texts)) inputElement(`#${id}`).value = text;
  show(element(`${selector} h2`), title);
  setWaiting(selector, false);
  show(element(`${selector} [role=alert]`), draft && restoredDraftNotice());
  dialog.showModal();
}

function clearDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) {
    dialog.close();
    dialog.querySelector("form")?.reset();
    for (const key of Object.keys(dialog.dataset)) delete dialog.dataset[key];
    for (const text of dialog.querySelectorAll("h2, [role=alert], p[id]")) show(text, "");
  }
  show(element("#outcomes"), "");
}

/** @param {string} method @param {string} path @param {string} [body] */
function requestForDialog(method, path, body) {
  return request(path, {method, body, signal: timeoutSignal(kChangeTimeoutMs)});
}

/** @param {Error} error @param {Change} change @returns {Content} */
function failureText(error, change) {
  if (error instanceof Problem && error.isOutcomeUnknown) return `No reply has arrived. ${change.ifUnknown}`;
  if (error instanceof Problem && error.status === 401 && accessKey) {
    return `${error.message} Your text is kept: sign in with a valid key, and open the dialog again.`;
  }
  return [error.message, error instanceof Outdated && error.details];
}

/**
 * Returns the function that shows the outcome of a change on the page.
 * @param {Element} row @param {string} title @param {Change} change
 */
function outcomeReporter(row, title, {typed}) {
  element("#outcomes").append(row);
  return (/** @type {Tone} */ tone, /** @type {Content} */ text) => show(row, notice(tone,
    h("b.name", {}, title), h("div", {}, text),
    tone !== "good" && typed && quotation("Your text", typed),
    h("button", {type: "button", "data-action": "dismiss"}, "Dismiss")));
}

/**
 * The dialog stays open after a failure, and shows it.
 * @param {string} selector @param {Change} change
 */
async function submitDialog(selector, change) {
  const [dialog, opening, row] = [dialogElement(selector), dialogOpenings, h("div")];
  const draft = draftOf(dialog);
  const report = outcomeReporter(row, element(`${selector} h2`).textContent ?? "", change);
  const onClose = () => report("warn", `No reply has arrived yet. ${change.ifUnknown}`);
  dialog.addEventListener("close", onClose, {once: true});
  setWaiting(selector, true);
  /** @type {Error | null} */
  const error = await change.send().then(() => null, (thrown) => thrown);
  dialog.removeEventListener("close", onClose);
  if (!error) {
    forgetDraft(draft);
    openPage();
  }
  if (!dialog.open || opening !== dialogOpenings) {
    return error ? report("bad", failureText(error, change)) : report("good", "Done.");
  }
  row.remove();
  if (!error) return dialog.close();
  if (error instanceof Outdated) Object.assign(dialog.dataset, error.subject);
  setWaiting(selector, false);
  show(element(`${selector} [role=alert]`), failureText(error, change));
  element(`${selector} :is(input, textarea, button)`).focus();
}
