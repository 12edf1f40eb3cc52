// The CSS for runs, in addition to the common style (cli/common/page_style.hpp).
#pragma once

namespace raftsim {

constexpr const char* kRunStyle =
    R"css(:root { --strong: 45%; --weak: 88%; --on-weak: #1c2024; --on-strong: #fff;
  --wrong: #c62a2f; --fault: #f2c94c; --on-fault: #3a2a00; --idle: #8b9099; --vote: #7c3aba; }
@media (prefers-color-scheme: dark) {
  :root { --strong: 42%; --weak: 24%; --on-weak: #eceef0; --wrong: #e5484d; --fault: #7a5a10;
  --on-fault: #fff;
    --idle: #6b7079; --vote: #c39aee; }
}
.matrix th { white-space: nowrap; }
.hue0 { --hue: 212; } .hue1 { --hue: 150; } .hue2 { --hue: 275; } .hue3 { --hue: 28; } .hue4 { --hue: 185; }
.hue5 { --hue: 320; }
.why { font-size: 1.25rem; line-height: 1.35; margin: 0 0 .5rem; overflow-wrap: anywhere; }
.story { border-left: 3px solid var(--line); padding-left: .75rem; color: var(--soft); }
.picture { display: flex; margin: 1rem 0 0; }
.picture svg { width: auto; flex: none; font: 12px system-ui, sans-serif; fill: var(--ink); }
svg.overview { width: 100%; min-width: 46rem; font: 12px system-ui, sans-serif; fill: var(--ink); }
rect.call { fill: var(--mark); } rect.queued { fill: hsl(32 90% 50%); }
.scroll { overflow-x: auto; flex: 1; min-width: 0; }
.lanes { cursor: crosshair; }
.name { font-weight: 600; } .small { font-weight: 400; font-size: 11px; fill: var(--wrong); }
.soft { font-weight: 400; font-size: 11px; fill: var(--soft); }
.time { font-size: 11px; fill: var(--soft); font-variant-numeric: tabular-nums; }
svg .tick, svg .edge { stroke: var(--line); stroke-width: 1; } svg .tick { stroke-dasharray: 2 4; }
svg .now { stroke: var(--mark); stroke-width: 2; pointer-events: none; }
.on { pointer-events: none; }
rect.fails { fill: var(--wrong); }
.named { fill: var(--wrong); } .said { font-size: 10px; fill: var(--vote); pointer-events: none;
  paint-order: stroke; stroke: var(--paper); stroke-width: 3px; }
rect.focus { fill: var(--wrong); opacity: .1; }
rect.fault { fill: var(--fault); } text.fault { fill: var(--on-fault); }
rect.asked { fill: var(--tint); stroke: var(--idle); } rect.open { stroke-dasharray: 3 3; }
rect.conflict { fill: var(--wrong); stroke: none; } text.conflict { fill: #fff; font-weight: 600; }
rect.believes, rect.granted, rect.follower { fill: hsl(var(--hue) 55% var(--weak)); }
text.believes, text.granted, text.follower { fill: var(--on-weak); }
rect.granted { stroke: hsl(var(--hue) 55% var(--strong)); }
rect.wrong { fill: none; stroke: var(--wrong); stroke-width: 2; } text.wrong { fill: var(--wrong);
  font-weight: 600; }
rect.leader { fill: hsl(var(--hue) 60% var(--strong)); } text.leader { fill: var(--on-strong);
  font-weight: 600; }
rect.candidate { fill: hsl(var(--hue) 55% var(--weak)); stroke: hsl(var(--hue) 60% var(--strong));
  stroke-dasharray: 3 2; }
rect.down { fill: var(--ink); opacity: .75; } text.down { fill: var(--paper); }
rect.paused { opacity: .35; }
rect.none { fill: none; }
svg .message { stroke: var(--idle); stroke-width: 1; } svg .vote { stroke: var(--vote); stroke-width: 1.5; }
svg .culprit { stroke: var(--wrong); stroke-width: 3; }
.lost { fill: var(--wrong); font-weight: 700; }
.told { min-height: 1.5em; color: var(--soft); font-size: .9rem; }
.states label { display: flex; align-items: center; gap: .75rem; }
.states input { flex: 1; min-width: 0; height: 2rem; accent-color: var(--mark); }
.states output { font-variant-numeric: tabular-nums; min-width: 6.5rem; }
.chip { font-style: normal; background: hsl(var(--hue) 55% var(--weak)); color: var(--on-weak);
  border-radius: 4px;
  padding: 0 .35em; margin-right: .25em; white-space: nowrap; }
.states th { white-space: nowrap; }
td.new { font-weight: 700; box-shadow: inset 0 -2px var(--mark); }
tr.conflict th { color: var(--wrong); font-weight: 600; }
.key { font-size: .85rem; color: var(--soft); }
.key b { font-weight: 600; padding: 0 .4em; border-radius: 4px; }
.key .leader { background: hsl(212 60% var(--strong)); color: var(--on-strong); }
.key .follower { background: hsl(212 55% var(--weak)); color: var(--on-weak); }
.key .down { background: var(--ink); color: var(--paper); }
.key .conflict { background: var(--wrong); color: #fff; }
.key .fault { background: var(--fault); color: var(--on-fault); }
.two { display: grid; grid-template-columns: 1fr 1fr; gap: 1rem; } .two pre { margin: .25rem 0;
  white-space: pre-wrap; }
h4 { font-size: .95rem; margin: 1.25rem 0 .25rem; }
:focus-visible { outline: 2px solid var(--mark); outline-offset: 2px; }
@media (max-width: 40rem) {
  .two { grid-template-columns: 1fr; }
  .states thead { display: none; }
  .states tr { display: grid; grid-template-columns: 1fr 1fr; gap: 0 1rem;
  border-bottom: 1px solid var(--line); padding: .4rem 0; }
  .states th { grid-column: 1 / -1; border: 0; padding: .2rem 0; font-weight: 600; }
  .states td { border: 0; padding: .1rem 0; } .states td::before { content: attr(data-title) ": ";
  color: var(--soft); }
}
)css";

}  // namespace raftsim
