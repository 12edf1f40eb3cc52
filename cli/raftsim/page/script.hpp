// The script of the HTML report. It shows the servers' states at a chosen time and describes the selected
// element. All text is inserted with textContent, never as markup.
#pragma once

namespace raftsim {

// The data of each run has these fields: servers [name]; axis [[µs, px]], ascending; last, the time of the
// failure; states [{at, server, role, up, term, vote, leader, committed, log [[first, last, term]], snapshot,
// disk_term, disk_vote, disk_log, unsynced, clock_us}], sorted by time. Times are in µs.
constexpr const char* kPageScript = R"js('use strict';
for (const run of document.querySelectorAll('.run')) {
  const data = JSON.parse(run.querySelector('script').textContent);
  const slider = run.querySelector('input');
  const told = run.querySelector('.told');
  const body = run.querySelector('.states tbody');
  const now = run.querySelector('.now');
  const wide = run.querySelector('.scroll');
  const times = [...new Set(data.states.map(s => s.at).concat(data.last))].sort((a, b) => a - b);
  const text = us => Math.floor(us / 1e6) + '.' + String(us % 1e6).padStart(6, '0') + 's';
  const place = us => {
    const axis = data.axis;
    let i = axis.findIndex(p => p[0] >= us);
    if (i < 0) i = axis.length - 1;
    if (i === 0 || axis[i][0] === us) return axis[i][1];
    const [t0, x0] = axis[i - 1], [t1, x1] = axis[i];
    return x0 + (x1 - x0) * (us - t0) / (t1 - t0);
  };
  const moment = x => {
    const axis = data.axis;
    let i = axis.findIndex(p => p[1] >= x);
    if (i < 0) i = axis.length - 1;
    if (i === 0 || axis[i][1] === x) return axis[i][0];
    const [t0, x0] = axis[i - 1], [t1, x1] = axis[i];
    return t0 + (t1 - t0) * (x - x0) / (x1 - x0);
  };
  const chips = (cell, log) => {
    if (log.length > 3) cell.append('… ');
    for (const [first, last, term] of log.slice(-3)) {
      const chip = document.createElement('i');
      chip.className = 'chip hue' + term % 3;
      chip.textContent = (first === last ? first : first + '–' + last) + ' · term ' + term;
      cell.append(chip);
    }
    if (!log.length) cell.append('empty');
  };
  const ahead = us => {
    const s = us / 1e6;
    return Math.abs(s) < 0.0005 ? 'exact' : Math.abs(s).toFixed(3) + 's ' + (s < 0 ? 'behind' : 'ahead');
  };
  const on_disk = s => {
    if (!s.disk_log.length) return s.snapshot ? 'snapshot ' + s.snapshot : 'empty';
    const wait = s.unsynced ? ', ' + s.unsynced + ' unsynced write' + (s.unsynced > 1 ? 's' : '') : '';
    return 'up to ' + s.disk_log.at(-1)[1] + wait;
  };
  const cells = s => s.role === undefined ? [['role', 'not started']] : [
    ['role', s.role],
    ['term', s.up ? s.term : s.disk_term],
    ['voted for', (s.up ? s.vote : s.disk_vote) || 'none'],
    ['log', s.up ? s.log : s.disk_log],
    ['committed', s.up ? 'up to ' + s.committed : '–'],
    ['on disk', on_disk(s)],
    ['clock', ahead(s.clock_us)]];
  const show = () => {
    const at = times[slider.value];
    run.querySelector('output').textContent = text(at);
    now.setAttribute('x1', place(at));
    now.setAttribute('x2', place(at));
    const rows = data.servers.map((name, server) => {
      const state = data.states.findLast(s => s.server === server && s.at <= at) ||
        data.states.find(s => s.server === server);
      const row = document.createElement('tr');
      const head = document.createElement('th');
      head.scope = 'row';
      head.textContent = name;
      row.append(head);
      const old = body.rows[server];
      for (const [title, value] of state ? cells(state) : []) {
        const cell = document.createElement('td');
        cell.dataset.title = title;
        if (Array.isArray(value)) chips(cell, value); else cell.textContent = value;
        const before = old && old.cells[row.cells.length];
        if (before && before.textContent !== cell.textContent) cell.className = 'new';
        row.append(cell);
      }
      return row;
    });
    body.replaceChildren(...rows);
  };
  const go = us => {
    const after = times.findIndex(t => t > us);
    slider.value = (after < 0 ? times.length : Math.max(1, after)) - 1;
    show();
  };
  slider.max = times.length - 1;
  slider.addEventListener('input', () => {
    show();
    const x = +now.getAttribute('x1');
    const seen = x >= wide.scrollLeft && x <= wide.scrollLeft + wide.clientWidth;
    if (!seen) wide.scrollLeft = x - wide.clientWidth / 2;
  });
  run.querySelector('.lanes').addEventListener('click', event => {
    go(moment(event.clientX - event.currentTarget.getBoundingClientRect().left));
    const title = event.target.querySelector && event.target.querySelector('title');
    if (title) told.textContent = title.textContent;
  });
  run.querySelector('.states').hidden = false;
  go(data.last);
  wide.scrollLeft = place(data.last) - wide.clientWidth * 0.75;
}
)js";

}  // namespace raftsim
