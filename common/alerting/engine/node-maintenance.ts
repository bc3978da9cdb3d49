import type { NodeMaintenance } from '@/common/fleet/node';
import type { Condition } from '../alert';
import type { FormerDuration, Silence } from '../silence';
import { compileMatcher } from './matcher';
import { readCalendar, type SilenceSpan } from './silence-calendar';
import { SilenceWatch } from './silence-watch';

/** What a silence goes by, of a node. */
export interface MaintainedNode {
  readonly id: string;
  /** Every group that it is in. */
  readonly memberOf: readonly string[];
}

/** What nodes play, by their ids. */
export type NodeRoles = ReadonlyMap<string, readonly string[]>;

export type MaintenanceTest = (node: MaintainedNode) => NodeMaintenance | null;

/**
 * The one rule for "is it in maintenance": a silence of that kind holds now, and holds back that the
 * node is down. One for some of its checks alone leaves the node itself as it is.
 * @param silences of any kind, whether they hold or not
 */
export function maintenanceAt(
  silences: readonly Silence[],
  played: NodeRoles,
  nowMs: number,
): MaintenanceTest {
  const watch = new SilenceWatch(silences.filter(({ kind }) => kind === 'maintenance'));
  watch.look(nowMs);
  return (node) => {
    const held = watch.holding(worstOf(node, played));
    if (held === undefined) return null;
    const { createdBy, reason } = held.silence;
    return { untilMs: held.untilMs, by: createdBy, reason };
  };
}

/** One that may have lasted otherwise before, each time. */
interface PastSilence extends Silence {
  /** The oldest first. */
  readonly formerly: readonly FormerDuration[];
}

/**
 * When a node was in maintenance, or one of its checks: spans that may overlap. Groups and roles count as
 * they are now.
 * @param silences those that held within the time, ended or not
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
      // One that cannot be read silences nothing.
      return [];
    }
  });
  return (node, check) => {
    const worst = worstOf(node, played, check);
    return past.flatMap(({ matches, spans }) => (matches(worst, worst.severity) ? spans : []));
  };
}

/** Each time is as long as it was meant to be then. */
function spansOf(silence: PastSilence, { startMs, endMs }: SilenceSpan): readonly SilenceSpan[] {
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

/** What would be said if the node went down, or a check on it became critical. */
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
