import { formatPlural } from '@/common/base/format';
import type { MemberState, SuspicionReport } from '@/common/fleet/member';
import type { MembershipEvidence, Witness } from '@/common/fleet/membership-view';

/** A suspicion from a peer's own probe rather than from gossip. */
export type FailedProbe = SuspicionReport & { readonly failure: 'no-answer' | 'refused' };

/** Failed probes, oldest first, deduplicated across peers. */
export function failedProbes(heldBy: readonly Witness[]): readonly FailedProbe[] {
  const byReporter = new Map<string, FailedProbe>();
  for (const report of heldBy.flatMap(({ accusations }) => accusations)) {
    const { accuser, atMs } = report;
    const known = byReporter.get(accuser);
    if (!isProbe(report) || (known !== undefined && known.atMs <= atMs)) continue;
    byReporter.set(accuser, report);
  }
  return [...byReporter.values()].sort((a, b) => a.atMs - b.atMs);
}

function isProbe(report: SuspicionReport): report is FailedProbe {
  return report.failure === 'no-answer' || report.failure === 'refused';
}

export interface Verdict {
  readonly state: MemberState;
  /** Summary of how many peers agree and whose probe failed first. */
  readonly words: string;
}

/** The node's status according to the reporting peers. */
export function verdictOf({ heldBy, names }: MembershipEvidence): Verdict {
  const reporting = heldBy.filter(({ reports }) => reports);
  const state = WORST_FIRST.find((one) => reporting.some((witness) => witness.state === one));
  if (state === undefined) {
    const words =
      heldBy.length === 0 ? 'No peer suspects this node.' : 'No reporting peer suspects this node.';
    return { state: 'alive', words };
  }
  const count = reporting.filter((witness) => witness.state === state).length;
  const [first] = failedProbes(reporting);
  const name = first && (names[first.accuser] ?? first.accuser.slice(0, 8));
  const began = name === undefined ? '' : ` The first failed probe was from ${name}.`;
  return { state, words: `${formatPlural(count, 'peer')} ${HOLD[state](count)}.${began}` };
}

const WORST_FIRST = ['dead', 'left', 'suspect'] as const;

const HOLD: Readonly<Record<(typeof WORST_FIRST)[number], (count: number) => string>> = {
  dead: (count) => `${count === 1 ? 'considers' : 'consider'} it dead`,
  left: (count) => `${count === 1 ? 'was' : 'were'} notified that it left`,
  suspect: (count) =>
    count === 1
      ? 'suspects it and is waiting for a response'
      : 'suspect it and are waiting for a response',
};
