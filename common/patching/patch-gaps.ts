import { clipped } from '@/common/base/text';
import type { PatchHostRow, ShownHostState, StoredHostRow } from './patch-run';

type Effect = Pick<StoredHostRow, 'unapplied' | 'stale' | 'needsReboot'>;

const NAMES_MAX = 10;
const SUMMARY_GAPS_MAX = 10;
const GAP_LENGTH_MAX = 400;

/** What keeps the selected updates from being in effect on a host, as sentences. */
export function effectGaps({ unapplied = [], stale = [], needsReboot }: Effect): string[] {
  const updates = unapplied.map(({ name, reason }) => `${name} (${reason.replace(/\.$/, '')})`);
  return [
    ...(updates.length === 0 ? [] : [`Not updated: ${namesText(updates)}.`]),
    ...(stale.length === 0
      ? []
      : [`Still using replaced files: ${namesText(stale.map(({ name }) => name))}.`]),
    ...(needsReboot ? ['It still needs a reboot.'] : []),
  ];
}

/** Adds the state to show: a host whose updates are not all in effect is not updated or current. */
export function withShownState<Host extends Effect & Pick<StoredHostRow, 'state'>>(
  host: Host,
): Host & { readonly shownState: ShownHostState } {
  const isDone = host.state === 'updated' || host.state === 'current';
  return { ...host, shownState: isDone && effectGaps(host).length > 0 ? 'incomplete' : host.state };
}

/** The number of hosts in each shown state. */
export function shownCounts(hosts: readonly PatchHostRow[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { shownState } of hosts) counts[shownState] = (counts[shownState] ?? 0) + 1;
  return counts;
}

/** Why a host whose turn is over does not count as patched. */
function hostGaps(host: Effect & Pick<StoredHostRow, 'state' | 'reason'>): string[] {
  const { state, reason } = host;
  if (state === 'updated' || state === 'current') return effectGaps(host);
  if (state === 'skipped') return [`Skipped. ${reason}`.trim()];
  if (state === 'failed') return [`Failed. ${reason}`];
  return state === 'released' || state === 'releasing' ? ['Released after a failure.'] : [];
}

/** Why a run is incomplete. Hosts that took part come first, because their gaps name packages. */
export function runGaps(hosts: readonly StoredHostRow[]): string[] {
  // A package that no host has is probably mistyped.
  const [first = [], ...others] = hosts.flatMap(({ absent }) => (absent ? [absent] : []));
  const nowhere = first.filter((name) => others.every((absent) => absent.includes(name)));
  return [
    ...(nowhere.length === 0 ? [] : [`Not installed on any host: ${nowhere.join(', ')}.`]),
    ...hosts.flatMap((host) => {
      const gaps = hostGaps(host);
      return gaps.length === 0 ? [] : [`${host.name}: ${gaps.join(' ')}`];
    }),
  ];
}

/** One line for each of the first gaps; empty for a complete run. */
export function gapsText(gaps: readonly string[]): string {
  const more = gaps.length - SUMMARY_GAPS_MAX;
  return [
    ...gaps.slice(0, SUMMARY_GAPS_MAX).map((gap) => clipped(gap, GAP_LENGTH_MAX)),
    ...(more > 0 ? [`And ${more} more.`] : []),
  ].join('\n');
}

/** `a, b and 3 more` */
export function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return `${names.slice(0, NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
