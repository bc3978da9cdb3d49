import type { MembershipEvidence, Reached, Witness } from '@/common/fleet/membership-view';
import { goneMember, type MembershipOn } from '@/common/fleet/reported-membership';

export interface EvidenceRow {
  readonly id: string;
  readonly name: string;
  readonly at: Date;
  readonly reports: boolean;
  /** A `GoneMember`, as received. */
  readonly told: unknown;
}

export interface ReachedRow {
  readonly id: string;
  readonly name: string;
  readonly ms: number;
  readonly at: Date;
}

interface Found {
  readonly nodeId: string;
  readonly own: { readonly told: MembershipOn; readonly toldMs: number } | undefined;
  readonly doubters: readonly EvidenceRow[];
  readonly reachers: readonly ReachedRow[];
}

const WITNESSES_MAX = 50;
const REACHED_MAX = 20;

/** Combines peer reports about a node. */
export function evidenceOf({ nodeId, own, doubters, reachers }: Found) {
  const heldBy = doubters.flatMap((row) => witnessOf(row, own?.told.zone));
  const shown = heldBy.slice(0, WITNESSES_MAX);
  const mentioned = shown.flatMap(({ accusations }) =>
    accusations.flatMap(({ accuser, helpers }) => [accuser, ...helpers]),
  );
  const evidence: Omit<MembershipEvidence, 'names'> = {
    nodeId,
    own: own === undefined ? null : { ...ownPart(own.told), toldMs: own.toldMs },
    heldBy: shown,
    heldByCount: heldBy.length,
    reachedBy: reachers.slice(0, REACHED_MAX).map(reachedOf),
    reachedByCount: reachers.length,
  };
  return { evidence, mentioned };
}

/** @param zone the node's current zone; an entry from its previous zone is no evidence */
function witnessOf({ id, name, at, reports, told }: EvidenceRow, zone?: string): Witness[] {
  const read = goneMember.safeParse(told);
  if (!read.success || (zone !== undefined && read.data.zone !== zone)) return [];
  const { state, sinceMs, accusations } = read.data;
  return [{ nodeId: id, name, toldMs: at.getTime(), reports, state, sinceMs, accusations }];
}

function reachedOf({ id, name, ms, at }: ReachedRow): Reached {
  return { nodeId: id, name, ms, toldMs: at.getTime() };
}

function ownPart({ zone, isRelay, incarnation, addresses, counts }: MembershipOn) {
  return { zone, isRelay, incarnation, addresses, counts };
}
