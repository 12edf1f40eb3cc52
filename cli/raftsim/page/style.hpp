// The CSS for runs, in addition to the common style (cli/common/page_style.hpp).
#pragma once

namespace raftsim {

constexpr const char* kRunStyle =
    R"css(:root { --strong: 30%; --weak: 88%; --on-weak: #1c2024; --on-strong: #fff;
  --wrong: #c62a2f; --fault: #f2c94c; --on-fault: #3a2a00; --idle: #8b9099; --vote: #7c3aba; }
@media (prefers-color-scheme: dark) {
  :root { --strong: 68%; --weak: 24%; --on-weak: #eceef0; --on-strong: #16181b;
    --wrong: #ff8a8d; --fault: #7a5a10; --on-fault: #fff; --idle: #6b7079; --vote: #c39aee; }
}
.matrix th { white-space: nowrap; }
.hue0 { --hue: 212; } .hue1 { --hue: 150; } .hue2 { --hue: 275; } .hue3 { --hue: 28; } .hue4 { --hue: 185; }
.hue5 { --hue: 320; }
.why { font-size: 1.25rem; line-height: 1.35; margin: 0 0 .5rem; overflow-wrap: anywhere; }
h3.shrunk { font-size: 1.15rem; margin-top: 2rem; padding-top: 1rem; border-top: 1px solid var(--line); }
.remarks span { display: block; white-space: pre-wrap; overflow-wrap: anywhere; padding-left: 1em;
  text-indent: -1em; }
.story { border-left: 3px solid var(--line); padding-left: .75rem; color: var(--soft); }
.picture { display: flex; margin: 1rem 0 0; }
.picture svg { width: auto; flex: none; font: 12px system-ui, sans-serif; fill: var(--ink); }
svg.overview { width: 100%; min-width: 46rem; font: 12px system-ui, sans-serif; fill: var(--ink); }
rect.call { fill: var(--mark); } rect.queued { fill: hsl(32 90% 50%); }
.scroll { overflow-x: auto; flex: 1; min-width: 0; }
svg.overview { cursor: crosshair; }
.name { font-weight: 600; } .small { font-weight: 400; font-size: 11px; fill: var(--wrong); }
.soft { font-weight: 400; font-size: 11px; fill: var(--soft); }
.time { font-size: 11px; fill: var(--soft); font-variant-numeric: tabular-nums; }
svg .tick, svg .edge { stroke: var(--line); stroke-width: 1; } svg .tick { stroke-dasharray: 2 4; }
svg .now { stroke: var(--mark); stroke-width: 2; stroke-dasharray: 5 3; pointer-events: none; }
.on { pointer-events: none; }
rect.fails { fill: var(--wrong); }
.named { fill: var(--wrong); } .said { font-size: 10px; fill: var(--vote); pointer-events: none; }
.said, .mark, .beside { paint-order: stroke; stroke: var(--paper); stroke-width: 4px;
  stroke-linejoin: round; }
.before { text-anchor: end; } rect.paper { fill: var(--paper); }
.verdict { fill: var(--wrong); font-weight: 600; text-anchor: middle; }
rect.focus { fill: var(--wrong); opacity: .1; pointer-events: none; }
rect.fault { fill: var(--fault); } text.fault { fill: var(--on-fault); }
rect.asked { fill: var(--tint); stroke: var(--idle); } rect.open { stroke-dasharray: 3 3; }
rect.failed { fill: none; stroke: var(--line); }
text.failed { fill: var(--soft); text-decoration: line-through; }
rect.point { fill: var(--mark); } svg polyline.order { opacity: .6; pointer-events: none; }
rect.conflict { fill: var(--wrong); stroke: none; } text.conflict { fill: var(--on-strong);
  font-weight: 600; }
rect.believes, rect.granted, rect.follower { fill: hsl(var(--hue) 55% var(--weak)); }
text.believes, text.granted, text.follower { fill: var(--on-weak); }
rect.granted { stroke: hsl(var(--hue) 55% var(--strong)); }
rect.wrong { fill: var(--paper); stroke: var(--wrong); stroke-width: 2; } text.wrong { fill: var(--wrong);
  font-weight: 600; }
rect.leader { fill: hsl(var(--hue) 60% var(--strong)); } text.leader { fill: var(--on-strong);
  font-weight: 600; }
rect.candidate { fill: hsl(var(--hue) 55% var(--weak)); stroke: hsl(var(--hue) 60% var(--strong));
  stroke-dasharray: 3 2; }
rect.down { fill: var(--ink); opacity: .75; } text.down { fill: var(--paper); }
rect.paused { opacity: .35; } text.paused { fill: var(--ink); }
rect.started { fill: none; }
rect.ballot { fill: var(--vote); stroke: var(--paper); } rect.exit { fill: var(--idle); }
.mark { font-size: 11px; fill: var(--soft); }
.mark.bad { fill: var(--violation); font-weight: 600; }
svg .message { stroke: var(--idle); stroke-width: 1; } svg .vote { stroke: var(--vote); stroke-width: 1.5; }
svg .culprit { stroke: var(--wrong); stroke-width: 3; }
.lost { fill: var(--wrong); font-weight: 700; }
.told { min-height: 1.5em; color: var(--soft); font-size: .9rem; }
.controls, .slider { display: flex; align-items: center; gap: .5rem; margin: .4rem 0; }
.controls { flex-wrap: wrap; }
.controls button, .controls select { font: inherit; padding: .25rem .75rem; max-width: min(100%, 20rem); }
.slider input { flex: 1; min-width: 0; height: 2rem; accent-color: var(--mark); }
.slider output { font-variant-numeric: tabular-nums; min-width: 6.5rem; }
button.link { font: inherit; color: var(--mark); background: none; border: 0; padding: 0; cursor: pointer;
  text-decoration: underline; }
svg.window { font: 12px system-ui, sans-serif; fill: var(--ink); margin: .5rem 0; }
.window .said { font-size: 12px; font-weight: 600; fill: var(--ink); }
.player th, .player td, details .wide th, details .wide td { white-space: nowrap; }
.player th[scope=col], .logs tr:first-child th { color: var(--soft); font-size: .8rem; }
.player ul { margin: .25rem 0; padding-left: 1.1rem; min-height: 4.5em;
  font-size: .9rem; overflow-wrap: anywhere; }
.player .two { margin-top: .75rem; }
.logs { border-collapse: separate; border-spacing: 2px; }
.logs th, .logs td { border: 0; padding: .1rem .3rem; text-align: center; min-width: 2rem; }
.logs td { border: 2px solid transparent; border-radius: 4px; color: var(--soft); }
.logs .entry { background: hsl(var(--hue) 60% var(--strong)); color: var(--on-strong); }
.logs .open { background: hsl(var(--hue) 55% var(--weak)); color: var(--on-weak);
  border: 2px dashed hsl(var(--hue) 60% var(--strong)); }
.logs .overwritten { border: 2px solid var(--wrong); }
td.new { font-weight: 700; box-shadow: inset 0 -2px var(--mark); }
tr.conflict th { color: var(--wrong); font-weight: 600; }
.key { font-size: .85rem; color: var(--soft); }
.key b { font-weight: 600; padding: 0 .4em; border-radius: 4px; }
.key .leader { background: hsl(212 60% var(--strong)); color: var(--on-strong); }
.key .follower { background: hsl(212 55% var(--weak)); color: var(--on-weak); }
.key .down { background: var(--ink); color: var(--paper); }
.key .conflict { background: var(--wrong); color: var(--on-strong); }
.key .fault { background: var(--fault); color: var(--on-fault); }
.two { display: grid; grid-template-columns: 1fr 1fr; gap: 1rem; } .two pre { margin: .25rem 0;
  white-space: pre-wrap; }
h4, p, li, summary { overflow-wrap: anywhere; }
h4 { font-size: .95rem; margin: 1.25rem 0 .25rem; }
:focus-visible { outline: 2px solid var(--mark); outline-offset: 2px; }
@media (max-width: 40rem) {
  article { padding: .75rem .5rem; }
  .two { grid-template-columns: 1fr; }
  .servers th, .servers td { padding: .3rem .35rem; }
}
)css";

}  // namespace raftsim
