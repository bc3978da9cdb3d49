import { rankOf } from '@/common/base/check-counts';
import { isProblem } from '@/common/base/check-state';
import { clipped } from '@/common/base/text';
import { CHECK_OUTPUT_LENGTH, type CheckResult, ITEM_LIMITS } from '@/common/monitoring/check';
import { changePercent, FLAP_BOUNDS } from '@/common/monitoring/check-flapping';
import {
  afterEnd,
  afterResult,
  type CheckLifecycle,
  type CheckPolicy,
  type Instant,
  neverWorked,
  newCheckLifecycle,
} from '@/common/monitoring/check-lifecycle';
import type { CheckHistoryEntry } from '@/common/monitoring/check-report';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import type { ProfileReading } from '@/common/monitoring/devices/device-reading';
import type { TrackedCheck } from './device-memory';

export interface ItemResult extends Pick<CheckResult, 'state' | 'output' | 'holds'> {
  readonly name: string;
  readonly attempts: number;
  /** A new problem stays unconfirmed. */
  readonly isDeferred?: boolean;
  /** Matches the output of a problem that this poll could not measure, and so cannot end. */
  readonly keeps?: RegExp;
}

/** The results of one poll for a check with items. */
export interface MeasuredCheck
  extends Pick<ProfileReading, 'id' | 'level' | 'path' | 'summary' | 'attempts' | 'expressions'> {
  readonly emptyOutput: string;
  readonly items: readonly ItemResult[];
}

export interface AdvancedCheck {
  readonly tracked: TrackedCheck;
  readonly status: ReportedCheckStatus;
  readonly events: readonly CheckHistoryEntry[];
}

const PROBLEMS_NAMED = 10;

const POLICY: CheckPolicy = {
  attempts: 1,
  forMs: 0,
  delay: null,
  staleAfterMs: Infinity,
  ...FLAP_BOUNDS,
};

/** Applies a poll's results by the rules of an agent's checks. An absent item ends without recovery. */
export function advanceCheck(
  before: TrackedCheck | undefined,
  { id, items: results, emptyOutput }: MeasuredCheck,
  atMs: number,
): AdvancedCheck {
  const at = { nowMs: atMs, wallMs: atMs };
  const known = new Map(before?.items.map(({ name, life }) => [name, life]));
  const steps = results.map((result) => ({
    name: result.name,
    ...stepOf(known.get(result.name) ?? newCheckLifecycle(at), result, at),
  }));
  for (const { name } of results) known.delete(name);
  const ended = [...known].map(([name, life]) => ({
    name,
    ...afterEnd(life, `${name} is no longer present or watched`, at),
  }));
  const events = [...steps, ...ended].flatMap(({ name, events: own }) =>
    own
      .filter((event) => event.kind !== 'state' || isProblem(event.from) || isProblem(event.to))
      .map((event) => ({ ...event, check: id, item: name })),
  );
  const items = steps
    .map(({ name, life }) => ({ name, life }))
    .sort((a, b) => rankOf(a.life.state) - rankOf(b.life.state))
    .slice(0, ITEM_LIMITS.count);
  const whole = summarise(before?.life ?? newCheckLifecycle(at), items, emptyOutput, at);
  const tracked = { id, life: whole.life, items };
  return {
    tracked,
    status: statusOf(tracked, atMs),
    events: [...events, ...whole.events.map((event) => ({ ...event, check: id }))],
  };
}

function stepOf(life: CheckLifecycle, result: ItemResult, at: Instant) {
  const { name, state, output, holds, attempts, isDeferred, keeps } = result;
  const isOpen = life.state === 'warning' || life.state === 'critical';
  if (isOpen && keeps?.test(life.last?.output ?? '')) return { life, events: [] };
  const named = output.includes(name) ? output : `${name}: ${output}`;
  return afterResult(
    life,
    { state, holds, output: clipped(named, ITEM_LIMITS.outputLength), perfdata: [], durationMs: 0 },
    { ...POLICY, attempts: isDeferred ? Infinity : attempts },
    at,
  );
}

/** @param items worst first */
function summarise(
  life: CheckLifecycle,
  items: TrackedCheck['items'],
  emptyOutput: string,
  at: Instant,
) {
  const failing = items.filter((item) => isProblem(item.life.state) || item.life.soft !== null);
  const shown = failing.length === 0 && items.length === 1 ? items : failing;
  const texts = shown.slice(0, PROBLEMS_NAMED).map((item) => item.life.last?.output);
  if (shown.length > PROBLEMS_NAMED) texts.push(`and ${shown.length - PROBLEMS_NAMED} more`);
  const healthy = items.length === 0 ? emptyOutput : `all ${items.length} items are OK`;
  const output = clipped(texts.join('; ') || healthy, CHECK_OUTPUT_LENGTH);
  const worst = items[0]?.life.state ?? 'ok';
  const soft = items.find((item) => item.life.soft !== null)?.life.soft ?? null;
  const state = worst === 'pending' || worst === 'stale' ? 'ok' : worst;
  const result = { state, output, perfdata: [], durationMs: 0, holds: false };
  if (life.state === 'pending' && worst === 'pending')
    return { life: { ...life, soft, last: { ...result, atMs: at.wallMs } }, events: [] };
  const step = afterResult(life, result, POLICY, at);
  return { ...step, life: { ...step.life, soft: state === 'ok' ? soft : null } };
}

function statusOf({ id, life, items }: TrackedCheck, atMs: number): ReportedCheckStatus {
  return {
    check: id,
    ...statusFields(life),
    applies: true,
    reason: '',
    changePercent: changePercent(life.recent),
    lastResultMs: atMs,
    durationMs: null,
    explanationJson: '',
    items: items.map((item) => ({
      name: item.name,
      ...statusFields(item.life),
      isMissing: false,
      canForget: false,
      isOutdated: false,
    })),
  };
}

function statusFields(life: CheckLifecycle) {
  const { state, sinceMs, isFlapping, soft, last } = life;
  return {
    state,
    sinceMs,
    isFlapping,
    output: last?.output ?? '',
    soft: soft && { state: soft.state, attempt: soft.attempt },
    neverWorked: neverWorked(life),
  };
}
