import { CHECK_STATES_BY_RANK } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import { formatAge } from '@/common/base/format';
import type { MemberState } from '@/common/fleet/member';
import type { LocalApi } from '../local/local-api';
import { html, type Markup } from './markup';

/** A cluster may have thousands of members. The most relevant are listed first. */
const ROWS_MAX = 100;
const DETAIL_LENGTH_MAX = 300;

const WORST_FIRST: readonly (CheckState | MemberState)[] = [
  ...CHECK_STATES_BY_RANK,
  ...(['dead', 'suspect', 'alive', 'left'] as const),
];

interface Row {
  readonly state: CheckState | MemberState;
  readonly name: string;
  readonly detail: string;
  readonly sinceMs: number;
}

export function checkList(api: LocalApi, nowMs: number): Markup {
  const rows = api
    .checks()
    .filter(({ applies }) => applies)
    .map(({ state, id, output, summary, sinceMs }) => {
      return { state, name: id, detail: output || summary, sinceMs };
    });
  return list('Checks', rows, { nowMs, empty: 'No checks apply to this host.' });
}

export function memberList(api: LocalApi, nowMs: number): Markup {
  const cluster = api.cluster();
  const rows = (cluster.state === 'on' ? api.members() : []).map(({ state, metadata, sinceMs }) => {
    const own = metadata.id === cluster.id ? ['this node'] : [];
    const facts = [...own, metadata.addresses[0], `zone ${metadata.zone}`];
    return { state, name: metadata.name, detail: facts.join(' · '), sinceMs };
  });
  return list('Members', rows, { nowMs, empty: `No gossip: ${cluster.reason}` });
}

function list(
  title: string,
  rows: readonly Row[],
  { nowMs, empty }: { readonly nowMs: number; readonly empty: string },
): Markup {
  const groups = WORST_FIRST.map((state) => rows.filter((row) => row.state === state));
  const counts = groups.flatMap((same) => (same[0] ? `${same.length} ${same[0].state}` : []));
  const shown = groups
    .flatMap((same) => same.sort((a, b) => (a.name < b.name ? -1 : 1)))
    .slice(0, ROWS_MAX)
    .map((row) => item(row, nowMs));
  if (rows.length === 0) shown.push(html`<li class="note">${empty}</li>`);
  if (rows.length > ROWS_MAX) {
    shown.push(html`<li class="note">and ${rows.length - ROWS_MAX} more</li>`);
  }
  return html`<section><header><h2>${title}</h2><p>${counts.join(' · ')}</p></header>
<ul class="card rows">${shown}</ul></section>`;
}

function item({ state, name, detail, sinceMs }: Row, nowMs: number): Markup {
  const cut = detail.length > DETAIL_LENGTH_MAX ? `${detail.slice(0, DETAIL_LENGTH_MAX)}…` : detail;
  return html`<li><span class="state ${state}">${state}</span><b>${name}</b><small>${formatAge(nowMs - sinceMs)}</small><p>${cut}</p></li>\n`;
}
