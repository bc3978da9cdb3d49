/**
 * The colours match the dashboard (app/globals.css). The Content Security Policy allows this text
 * by its hash.
 */
export const PAGE_STYLE = `
:root {
  color-scheme: light dark;
  --canvas: #f6f7f8; --surface: #ffffff; --hover: #ebeef2; --line: #e3e6ea;
  --ink: #15181e; --ink-2: #464d5a; --ink-3: #646c7a; --accent: #2456d3; --accent-tint: #e9effd;
  --ok: #0f766e; --ok-tint: #e3f4f1; --warning: #92400e; --warning-tint: #fdf2d8;
  --critical: #b91c1c; --critical-tint: #fdeaea; --unknown: #6d28d9; --unknown-tint: #f1ebfd;
  --stale: #475569; --stale-tint: #e9edf2;
  --chart-1: #2f6be0; --chart-2: #c2571a; --chart-3: #8b4fd0;
}
@media (prefers-color-scheme: dark) { :root {
  --canvas: #0f1216; --surface: #15191e; --hover: #282e37; --line: #272d35;
  --ink: #e9ecf0; --ink-2: #b3bac5; --ink-3: #8d96a3; --accent: #86a9ff; --accent-tint: #1c2745;
  --ok: #5eead4; --ok-tint: #12302e; --warning: #fcd34d; --warning-tint: #352a10;
  --critical: #fca5a5; --critical-tint: #3b1c1f; --unknown: #c4b5fd; --unknown-tint: #2a2344;
  --stale: #cbd5e1; --stale-tint: #29313b;
  --chart-1: #7ba3ff; --chart-2: #f09a5f; --chart-3: #c29bf7;
} }
* { box-sizing: border-box; margin: 0; padding: 0; min-width: 0 }
body { background: var(--canvas); color: var(--ink); font: 14px/1.45 system-ui, sans-serif; font-variant-numeric: tabular-nums; overflow-wrap: anywhere }
main { max-width: 76rem; margin: auto; padding: 1.5rem 1rem 3rem }
ul { list-style: none }
h1 { font-size: clamp(1.125rem, 5vw, 1.5rem); letter-spacing: -.01em } h2 { font-size: 1rem; flex: none } h3 { font-size: 1em }
h1, h2, h3, b { font-weight: 600 }
small, .axis { font-size: .75rem; color: var(--ink-3) }
section { margin-top: 1.5rem }
header { display: flex; align-items: baseline; gap: .75rem; margin-bottom: .5rem }
header p, .about, .note { color: var(--ink-3) }
nav { display: flex; flex: none; margin-left: auto; padding: 2px }
nav, .card { background: var(--surface); border: 1px solid var(--line); border-radius: 8px }
nav a { padding: .25rem .75rem; border-radius: 6px; color: var(--ink-2); text-decoration: none; text-transform: capitalize }
nav a:hover { background: var(--hover) }
nav a[aria-current=true] { background: var(--accent-tint); color: var(--accent) }
.groups { display: flex; flex-wrap: wrap; gap: .375rem; margin: .75rem 0 1rem }
.groups li { padding: .125rem .5rem; border-radius: 6px; background: var(--hover); color: var(--ink-2); font-size: .8125rem }
.server, .state { background: var(--stale-tint); color: var(--stale) }
.server { display: flex; flex-wrap: wrap; gap: 0 .75rem; padding: .625rem 1rem; border-radius: 8px }
.state { padding: .125rem 0; border-radius: 6px; font-size: .75rem; font-weight: 600; text-align: center }
.ok, .alive { background: var(--ok-tint); color: var(--ok) }
.warning, .suspect { background: var(--warning-tint); color: var(--warning) }
.critical, .dead { background: var(--critical-tint); color: var(--critical) }
.unknown { background: var(--unknown-tint); color: var(--unknown) }
.lists, .charts, .commands { display: grid; gap: .75rem }
.lists { row-gap: 0 }
@media (min-width: 56rem) { .lists { grid-template-columns: repeat(3, 1fr) } .lists > :first-child { grid-column: span 2 } }
.rows li, p.card { padding: .5rem 1rem } .rows li + li { border-top: 1px solid var(--line) }
.rows li:not(.note) { display: grid; grid-template-columns: 4.75rem 1fr auto; align-items: baseline; column-gap: .75rem }
.rows b { font-weight: 500 } .rows p { grid-column: 2 / 4; color: var(--ink-3); font-size: .8125rem }
.charts { grid-template-columns: repeat(auto-fill, minmax(min(19rem, 100%), 1fr)) }
figure.card, .commands { padding: .75rem 1rem }
.axis { display: flex; justify-content: space-between; margin: .25rem 0 }
svg { display: block; width: 100%; height: 6.5rem; overflow: visible }
path { fill: none; stroke: var(--colour); stroke-width: 1.5; stroke-linecap: round; stroke-linejoin: round; vector-effect: non-scaling-stroke }
.grid { stroke: var(--line); stroke-width: 1 }
.line-0 { --colour: var(--chart-1) } .line-1 { --colour: var(--chart-2) } .line-2 { --colour: var(--chart-3) }
figcaption { display: flex; flex-wrap: wrap; gap: 0 .75rem; color: var(--ink-2); font-size: .8125rem }
figcaption span::before { content: ""; display: inline-block; width: .5rem; height: .5rem; margin-right: .375rem; border-radius: 2px; background: var(--colour) }
.commands { grid-template-columns: repeat(auto-fit, minmax(14rem, 1fr)) }
code { display: block; font: .8125rem/1.6 ui-monospace, monospace; -webkit-user-select: all; user-select: all }
`;
