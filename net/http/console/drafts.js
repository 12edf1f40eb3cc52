// @ts-check
// The text that was typed into a dialog is kept until it is saved or discarded, or the user signs out.

/** @type {Map<string, Draft>} by account, dialog and subject */
const drafts = new Map();

/**
 * Makes the dialog keep its text for this subject. Returns the draft that is already there, if any.
 * @param {HTMLDialogElement} dialog @param {DOMStringMap} subject
 */
function openDraft(dialog, {name, token}) {
  dialog.dataset.draft = JSON.stringify([cluster.caller?.account, dialog.id, name, token]);
  return draftOf(dialog);
}

/** @param {HTMLDialogElement} dialog */
function draftOf(dialog) {
  return drafts.get(dialog.dataset.draft ?? "");
}

/**
 * The subject is kept too, so that a later submission finds out if that has changed.
 * @param {HTMLDialogElement} dialog
 */
function keepDraft(dialog) {
  const key = dialog.dataset.draft ?? "";
  const fields = [.../** @type {NodeListOf<HTMLInputElement>} */
    (dialog.querySelectorAll("input:not([type=checkbox]), select, textarea"))];
  const texts = Object.fromEntries(fields.map(({id, value}) => [id, value]));
  const hasText = fields.some((field) => field.value && !field.matches("select"));
  if (hasText) drafts.set(key, {subject: {...dialog.dataset}, texts});
  else drafts.delete(key);
}

/** @param {Draft | undefined} draft stays if the user has typed more since */
function forgetDraft(draft) {
  const key = draft?.subject.draft ?? "";
  if (drafts.get(key) === draft) drafts.delete(key);
}

function discardDraft() {
  const dialog = dialogElement("dialog[open]");
  forgetDraft(draftOf(dialog));
  dialog.close();
}

function restoredDraftNotice() {
  return notice("plain", "Your unsaved text was restored. ",
    h("button", {type: "button", "data-action": "discard"}, "Discard"));
}
