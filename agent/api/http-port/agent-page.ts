import { RawResponse } from '@/agent/platform/raw-response';
import { FOR_APPROVAL, type UplinkStatus } from '@/agent/uplink/uplink-status';
import type { Clock } from '@/common/base/clock';
import { formatSeconds } from '@/common/base/format';
import type { LocalApi } from '../local/local-api';
import type { Route } from '../local/route';
import { html, type Markup } from './markup';
import { charts, RANGES, type Range } from './page-charts';
import { checkList, memberList } from './page-lists';
import { PAGE_STYLE } from './page-style';

const REFRESH_SECONDS = 5;

const COMMANDS = [
  ['opsbro agent info', 'Agent status'],
  ['opsbro monitoring state', 'All checks'],
  ['opsbro gossip members', 'All members'],
  ['opsbro dashboards list', 'More charts'],
] as const;

/** The query parameters: `?range=day&paused`. */
interface View {
  readonly range: Range;
  readonly isPaused: boolean;
}

/** A single document without scripts or external resources. */
export function pageRoute(clock: Clock): Route {
  const drawn = new Map<Range, { readonly atMs: number; readonly figures: Markup }>();
  return {
    method: 'GET',
    path: /^\/$/,
    async answer(api, _name, _body, query) {
      const range = RANGES.find(({ name }) => name === query.get('range')) ?? RANGES[0];
      let known = drawn.get(range);
      if (known === undefined || clock.nowMs() - known.atMs > range.keptMs) {
        known = { atMs: clock.nowMs(), figures: await charts(api, range, clock.wallMs()) };
        drawn.set(range, known);
      }
      const view = { range, isPaused: query.has('paused') };
      const text = page(api, view, known.figures, clock.wallMs()).html;
      return new RawResponse(200, 'text/html; charset=utf-8', text);
    },
  };
}

function page(api: LocalApi, view: View, figures: Markup, nowMs: number): Markup {
  const { name, version, startedMs, groups, uplink } = api.info();
  const { isPaused } = view;
  const ranges = RANGES.map(
    (range) =>
      html`<a href="${linkTo({ range, isPaused })}" aria-current="${String(range === view.range)}">${range.name}</a>`,
  );
  const commands = COMMANDS.map(
    ([command, what]) => html`<li><small>${what}</small><code>${command}</code></li>`,
  );
  return html`<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
${isPaused ? '' : html`<meta http-equiv="refresh" content="${REFRESH_SECONDS}">`}
<title>${name} · OpsBro agent</title><style>${{ html: PAGE_STYLE }}</style>
<main><header><h1>${name}</h1>
<nav aria-label="Refresh"><a href="${linkTo({ ...view, isPaused: !isPaused })}">${isPaused ? 'Resume' : 'Pause'}</a></nav></header>
<p class="about">OpsBro agent ${version} · running for ${formatSeconds((nowMs - startedMs) / 1_000)} · as of ${new Date(nowMs).toISOString().slice(11, 19)} UTC</p>
<ul class="groups" aria-label="Groups">${groups.map((group) => html`<li>${group}</li>`)}</ul>
${serverLine(uplink, nowMs)}
<div class="lists">${checkList(api, nowMs)}${memberList(api, nowMs)}</div>
<section><header><h2>Metrics</h2><nav aria-label="Range">${ranges}</nav></header>${figures}</section>
<section><header><h2>On this machine</h2></header><ul class="card commands">${commands}</ul></section>
</main></html>\n`;
}

/** Relative, so that it works under any proxy path. */
function linkTo({ range, isPaused }: View): string {
  return `?range=${range.name}${isPaused ? '&paused' : ''}`;
}

function serverLine(uplink: UplinkStatus, nowMs: number): Markup {
  const { serverUrl, state, reason, sinceMs, through, outbox } = uplink;
  const line = (tone: string, title: string, words: string) =>
    html`<p class="server ${tone}"><b>${title}</b> ${words}</p>`;
  if (serverUrl === null) return line('pending', 'No server', 'This agent is standalone.');
  if (state === 'connected') {
    const via = through === null ? '' : ` through ${through}`;
    const since = formatSeconds((nowMs - sinceMs) / 1_000);
    return line('ok', 'Connected', `${serverUrl}${via}, for ${since}.`);
  }
  const words = [serverUrl, reason, `reports queued on disk: ${outbox.reports}`]
    .filter((part) => part !== '')
    .join(' · ');
  if (state === 'refused') return line('critical', 'Rejected by the server', words);
  if (reason.startsWith(FOR_APPROVAL)) return line('pending', 'Pending approval', words);
  return line('warning', 'Server unreachable', words);
}
