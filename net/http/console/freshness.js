// @ts-check
// Marks the data of a page as old while its server or its refresh is not responding.

const freshness = {
  /** @type {number | null} is null while the page shows no data */ readAt: null,
  isOverdue: false,
};

/** @param {Partial<typeof freshness>} [change] */
function showFreshness(change) {
  const {readAt} = Object.assign(freshness, change);
  // Only a new read removes the mark.
  freshness.isOverdue ||= cluster.lostSince !== null;
  const isOld = readAt !== null && freshness.isOverdue;
  element("main").classList.toggle("old", isOld);
  show(element("#freshness"), isOld &&
    notice("warn", h("b", {}, "Not up to date. "), `This page shows the state of ${timeOfDay(readAt)}.`));
}
