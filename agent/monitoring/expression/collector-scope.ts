import type { CollectedData } from '@/agent/collectors/collector-lifecycle';
import type { CollectorReport } from '@/agent/collectors/runner';
import type { Clock } from '@/common/base/clock';
import { formatExact } from '@/common/base/format';
import { nearest } from '@/common/base/nearest';
import { CollectedTree } from '@/common/expression/collected-tree';
import type { RootScope } from '@/common/expression/scope';
import { FailedRead, Missing } from '@/common/expression/values';
import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import type { CollectorMark } from './inputs';

type CollectorCondition = Pick<CollectorReport, 'state' | 'reason' | 'intervalMs' | 'pack'>;

/** Data that is missing because its collector fails, as opposed to a collector that does not apply. */
export class CollectorFailure extends FailedRead {}

/** Data that is missing because its collector found nothing to monitor. */
export class CollectorAbsence extends Missing {}

/** The collectors as expressions see them. */
export interface CollectorValues {
  readonly names: () => readonly string[];
  /** `undefined` for an unknown collector. */
  readonly report: (name: string) => CollectorCondition | undefined;
  readonly data: (name: string) => CollectedData | undefined;
  readonly isStarved?: (name: string) => boolean;
}

/** Data is stale after this many intervals without a good run, subject to the minimum below. */
const STALE_INTERVALS = 5;
const STALE_MS_MIN = 60_000;

/**
 * `{{collector.NAME.…}}`: each collector's last good data. Stale data is missing, so that dependent
 * checks become unknown instead of keeping their state.
 */
export function collectorScope(
  collectors: CollectorValues,
  clock: Clock,
): RootScope & { readonly markOf: CollectorMark } {
  const trees = new WeakMap<CollectedData, CollectedTree>();
  const failure = (name: string, reason: string): Missing =>
    new CollectorFailure(reason, collectors.isStarved?.(name) ? STARVED_COLLECTORS : name);
  const freshOf = (name: string): CollectedData | Missing => {
    const data = collectors.data(name);
    const report = collectors.report(name);
    if (report === undefined) return unknown(name, collectors.names());
    const missing = (reason: string): Missing =>
      report.state === 'error' ? failure(name, reason) : new Missing(reason, name);
    if (data === undefined && isAbsent(report))
      return new CollectorAbsence(reasonOf(name, report), name);
    if (data === undefined) return missing(reasonOf(name, report));
    if (isStale(data, report, clock)) {
      // An age would change the reason on every run, so the text uses a fixed value.
      const reason = `collector ${name} has had no data since ${formatExact(data.atMs, 'UTC')}`;
      // Without an error, it has not had its turn.
      return report.state === 'error'
        ? failure(name, `${reason}: ${report.reason}`)
        : new CollectorFailure(reason, STARVED_COLLECTORS);
    }
    return data;
  };
  return {
    markOf: collectorMarks(collectors, clock),
    lookup(path) {
      const [name = ''] = path.segments;
      if (name === '*')
        return new Missing('the path must include a collector: {{collector.name.…}}');
      const data = freshOf(name);
      if (data instanceof Missing) return data;
      const tree = trees.get(data) ?? new CollectedTree(name, data);
      trees.set(data, tree);
      const value = tree.lookup(path);
      if (!(value instanceof Missing)) return value;
      const report = collectors.report(name);
      if (report && data.failure !== undefined) return failure(name, reasonOf(name, report));
      return unconfigured(name, report, data) ?? value;
    },
    origin(path) {
      const [name = ''] = path.segments;
      const data = freshOf(name);
      const report = collectors.report(name);
      if (data instanceof Missing || report === undefined) return undefined;
      const { atMs, samples } = data;
      const unit = samples.find(({ series }) => series.path === path.below)?.series.unit;
      const source = `collector ${name}`;
      return { source, atMs, pack: report.pack, ...(unit === undefined ? {} : { unit }) };
    },
  };
}

function isStale({ atMs, nowMs }: CollectedData, { intervalMs }: CollectorCondition, clock: Clock) {
  const ageMs = nowMs === undefined ? clock.wallMs() - atMs : clock.nowMs() - nowMs;
  return ageMs > Math.max(STALE_MS_MIN, STALE_INTERVALS * intervalMs);
}

/** Everything on which `lookup` depends. */
interface Mark {
  readonly state: string | undefined;
  readonly reason: string | undefined;
  /** The time of stale data, which its reason includes. */
  readonly staleMs: number | undefined;
  data: CollectedData | undefined;
}

function collectorMarks(collectors: CollectorValues, clock: Clock): CollectorMark {
  const marks = new Map<string, Mark>();
  return (name) => {
    const report = collectors.report(name);
    const data = collectors.data(name);
    const staleMs = data && report && isStale(data, report, clock) ? data.atMs : undefined;
    const [state, reason] = [report?.state, report?.reason];
    const known = marks.get(name);
    const isSame =
      known !== undefined &&
      known.state === state &&
      known.reason === reason &&
      known.staleMs === staleMs &&
      hasSameValues(known.data, data);
    const mark = isSame ? known : { state, reason, staleMs, data };
    mark.data = data;
    marks.set(name, mark);
    return mark;
  };
}

function hasSameValues(left: CollectedData | undefined, right: CollectedData | undefined): boolean {
  if (left === right) return true;
  if (left === undefined || left.samples.length !== right?.samples.length) return false;
  // Recorded data has facts without their text.
  const hasSameFacts = left.factsJson
    ? left.factsJson === right.factsJson
    : left.facts === right.facts;
  return (
    hasSameFacts &&
    left.samples.every(({ series, value }, at) => {
      const other = right.samples[at];
      return other?.series === series && Object.is(other.value, value);
    })
  );
}

/** Servers up to version 0.3.0 find the collector's name in this form. */
function reasonOf(name: string, { state, reason }: CollectorCondition): string {
  return `collector ${name}: ${reason || state}`;
}

function isAbsent({ state, reason }: CollectorCondition): boolean {
  return state === 'not-eligible' && !reason.startsWith('disabled');
}

/** Explains a missing value of a collector that reports only facts until it is configured. */
function unconfigured(
  name: string,
  report: CollectorCondition | undefined,
  { facts }: CollectedData,
): Missing | undefined {
  if (report?.state !== 'missing-configuration') return undefined;
  const reason = reasonOf(name, report);
  return 'problem' in Object(facts)
    ? new CollectorFailure(reason, name)
    : new Missing(reason, name);
}

function unknown(name: string, names: readonly string[]): Missing {
  const near = nearest(name.slice(0, 60), names);
  const suggestion = near === undefined ? '' : `; did you mean ${near}?`;
  return new Missing(`collector ${name.slice(0, 60)} not found${suggestion}`);
}
