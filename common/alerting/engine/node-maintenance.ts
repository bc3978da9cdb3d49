import type { NodeMaintenance } from '@/common/fleet/node';
import type { Condition } from '../alert';
import type { FormerDuration, Silence } from '../silence';
import { compileMatcher } from './matcher';
import { readCalendar, type SilenceSpan } from './silence-calendar';
import { SilenceWatch } from './silence-watch';

/** The node attributes that silences match. */
export interface MaintainedNode {
  readonly id: string;
  /** All the node's groups. */
  readonly memberOf: readonly string[];
}

/** Roles by node ID. */
export type NodeRoles = ReadonlyMap<string, readonly string[]>;

export type MaintenanceTest = (node: MaintainedNode) => NodeMaintenance | null;

/** The test without any maintenance silence, for which no node needs to be read. */
export const NO_MAINTENANCE: MaintenanceTest = () => null;

/**
 * The single definition of node maintenance: an active maintenance silence that would suppress a
 * node-down alert. Silences limited to checks do not count.
 * @param silences of any kind, active or not
 */
export function maintenanceAt(
  silences: readonly Silence[],
  played: NodeRoles,
  nowMs: number,
): MaintenanceTest {
  if (silences.length === 0) return NO_MAINTENANCE;
  const watch = new SilenceWatch(silences.filter(({ kind }) => kind === 'maintenance'));
  watch.look(nowMs);
  return (node) => {
    const held = watch.matchingSilence(worstOf(node, played));
    if (held === undefined) return null;
    const { createdBy, reason } = held.silence;
    return { untilMs: held.untilMs, by: createdBy, reason };
  };
}

/** A silence whose earlier occurrences may have had other durations. */
interface PastSilence extends Silence {
  /** The oldest first. */
  readonly formerly: readonly FormerDuration[];
}

/**
 * Past maintenance windows of a node or check, which may overlap. Uses current groups and roles.
 * @param silences those active during the period, including expired ones
 */
export function pastMaintenance(
  silences: readonly PastSilence[],
  played: NodeRoles,
  within: SilenceSpan,
): (node: MaintainedNode, check?: string) => readonly SilenceSpan[] {
  const past = silences.flatMap((silence) => {
    try {
      return [{ matches: compileMatcher(silence.matcher), spans: spansOf(silence, within) }];
    } catch {
      // An invalid silence matches nothing.
      return [];
    }
  });
  return (node, check) => {
    const worst = worstOf(node, played, check);
    return past.flatMap(({ matches, spans }) => (matches(worst, worst.severity) ? spans : []));
  };
}

/** Each occurrence uses the duration configured at that time. */
export function spansOf(
  silence: PastSilence,
  { startMs, endMs }: SilenceSpan,
): readonly SilenceSpan[] {
  const lastMs = Math.min(endMs, silence.endedMs ?? endMs);
  const { durationMs, formerly } = silence;
  let fromMs = startMs;
  return [...formerly, { untilMs: lastMs, durationMs }].flatMap((one) => {
    const within = { startMs: fromMs, endMs: Math.min(one.untilMs, lastMs) };
    fromMs = Math.max(fromMs, one.untilMs);
    return spansWithin({ ...silence, durationMs: one.durationMs }, within);
  });
}

function spansWithin(silence: Silence, { startMs, endMs }: SilenceSpan): readonly SilenceSpan[] {
  const calendar = readCalendar(silence);
  const spans: SilenceSpan[] = [];
  let span = startMs < endMs ? calendar.next(startMs) : null;
  while (span !== null && span.startMs < endMs) {
    spans.push({
      startMs: Math.max(span.startMs, startMs),
      endMs: Math.min(span.endMs, endMs),
    });
    span = calendar.next(span.endMs);
  }
  return spans;
}

/** The hypothetical condition of the node being down or a check being critical. */
function worstOf(
  { id, memberOf }: MaintainedNode,
  played: NodeRoles,
  check: string | null = null,
): Condition {
  return {
    key: '',
    kind: check === null ? 'node' : 'check',
    nodeId: id,
    nodeName: '',
    zone: '',
    groups: memberOf,
    roles: played.get(id) ?? [],
    check,
    severity: 'critical',
    sinceMs: 0,
    text: '',
    isFlapping: false,
  };
}
