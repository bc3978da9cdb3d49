import {
  type DeviceReading,
  FAILURE_ITEM,
  type ProfileReading,
} from '@/common/monitoring/devices/device-reading';
import { PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import { hashOfText } from '@/common/node/text-hash';
import type { Report } from '@/common/protocol/report';
import { advanceCheck, type MeasuredCheck } from './advance-check';
import { deviceDocuments } from './device-documents';
import type { DeviceMemory, PollTime } from './device-memory';
import { type DeviceSample, deviceSamples } from './device-samples';
import { failedCheck } from './failed-check';
import { portCheck } from './port-check';
import { type PortPoll, trackPorts } from './track-ports';

export interface ReadingContext {
  readonly atMs: number;
  readonly intervalMs: number;
  readonly watches: PortPoll['watches'];
}

export interface EvaluatedReading extends Pick<Report, 'checks' | 'checkEvents' | 'documents'> {
  readonly memory: DeviceMemory;
  readonly samples: readonly DeviceSample[];
}

const LOST_POLLS = 20;

/** Allows for the duration of a poll. */
const SLACK_SECONDS = 30;
/** The uptime is a 32-bit count of centiseconds, which wraps after 497 days. */
const UPTIME_WRAP_SECONDS = 2 ** 32 / 100;

/** Turns a poll into the checks and samples of a report. */
export function evaluateReading(
  before: DeviceMemory | null,
  reading: DeviceReading,
  context: ReadingContext,
): EvaluatedReading {
  const { atMs, intervalMs } = context;
  const { name, description, location, objectId, uptimeSeconds } = reading;
  const { profiles, emptyProfiles, failures = [], omittedPorts = 0 } = reading;
  const polled = { atMs, uptimeSeconds };
  const poll = portPollOf(before, polled, context);
  const restartedMs = poll.hasRestarted ? atMs : (before?.restartedMs ?? null);
  const isPartial = failures.some(({ id }) => id === PORTS_CHECK.id);
  const ports = trackPorts(before?.ports ?? [], reading.ports, { ...poll, isPartial });
  const sinceRestartMs = restartedMs === null ? Infinity : Math.abs(atMs - restartedMs);
  const previous = (wanted: string) => before?.checks.find(({ id }) => id === wanted);
  const measured = [
    ...(ports.length === 0 ? [] : [portCheck(ports, reading.portThresholds ?? [], sinceRestartMs)]),
    ...profiles.flatMap(profileCheck),
  ];
  const measuredOf = (wanted: string) => measured.find(({ id }) => id === wanted);
  // Ports that lack only some values, such as their descriptions, can still be checked.
  const failed = failures
    .filter(({ id }) => id !== PORTS_CHECK.id || !hasStatuses(ports))
    .map((failure) => failedCheck(failure, measuredOf(failure.id), previous(failure.id)));
  const checks = [
    ...measured.filter(({ id }) => failed.every((check) => check.id !== id)),
    ...failed,
    ...lostChecks(before, emptyProfiles),
  ];
  const advanced = checks.map((check) => advanceCheck(previous(check.id), check, atMs));
  const documents = deviceDocuments(reading, checks, intervalMs);
  const documentsHash = hashOfText(JSON.stringify(documents));
  return {
    checks: advanced.map(({ status }) => status),
    checkEvents: advanced.flatMap(({ events }) => events),
    documents: documentsHash === before?.documentsHash ? [] : documents,
    samples: deviceSamples(reading, ports),
    memory: {
      system: { name, description, location, objectId },
      failures: failures.map(({ id, error }) => ({ id, error })),
      omittedPorts,
      polled,
      restartedMs,
      ports,
      documentsHash,
      profiles: profiles.map(({ id }) => id),
      counted: poll.isEarly && before !== null ? before.counted : polled,
      checks: advanced.map(({ tracked }) => tracked),
    },
  };
}

function portPollOf(
  before: DeviceMemory | null,
  polled: PollTime,
  { intervalMs, watches }: ReadingContext,
): Omit<PortPoll, 'isPartial'> {
  const hasRestarted = before !== null && secondsBetween(before.polled, polled) === null;
  const elapsed = before === null || hasRestarted ? null : secondsBetween(before.counted, polled);
  const seconds = elapsed !== null && elapsed >= 0 ? elapsed : null;
  const isEarly = seconds !== null && seconds * 1_000 < intervalMs / 2;
  const hadFailed = before?.failures?.some(({ id }) => id === PORTS_CHECK.id) === true;
  const isFirst = before === null || (hadFailed && before.ports.length === 0);
  return { ...polled, isFirst, hasRestarted, seconds, isEarly, watches };
}

function hasStatuses(ports: DeviceMemory['ports']): boolean {
  const unread = ports.filter(({ status }) => status === 'unknown');
  return unread.length < ports.length && unread.every(({ isWatched }) => !isWatched);
}

function profileCheck({
  items,
  metrics: _metrics,
  isCheck,
  ...profile
}: ProfileReading): MeasuredCheck[] {
  const { attempts } = profile;
  const results = items.flatMap(({ name, result }) =>
    result === null ? [] : [{ name, ...result, attempts }],
  );
  // A disabled check stays listed, so that it can be enabled again.
  const emptyOutput = 'disabled by an override';
  return results.length > 0 || isCheck ? [{ ...profile, emptyOutput, items: results }] : [];
}

/** A check whose data disappears is unknown for a while before it is removed. */
function lostChecks(
  before: DeviceMemory | null,
  emptyProfiles: readonly string[],
): MeasuredCheck[] {
  return (before?.checks ?? [])
    .filter(({ id }) => emptyProfiles.includes(id))
    .filter(({ items }) => items.some(({ name }) => name !== FAILURE_ITEM))
    .filter(({ life }) => life.recent.slice(-LOST_POLLS).some((state) => state !== 'unknown'))
    .map(({ id, items }) => ({
      id,
      level: 'core',
      path: '',
      summary: '',
      attempts: 1,
      emptyOutput: '',
      items: items.map(({ name }) => ({
        name,
        state: 'unknown',
        holds: false,
        attempts: 1,
        output: 'the device no longer returns this data',
      })),
    }));
}

/**
 * The time between two polls, preferably by the device's clock, which no network delay affects.
 * @returns null if the device restarted or was replaced
 */
function secondsBetween(before: PollTime, now: PollTime): number | null {
  const serverSeconds = (now.atMs - before.atMs) / 1_000;
  if (before.uptimeSeconds === null || now.uptimeSeconds === null) return serverSeconds;
  const seconds = now.uptimeSeconds - before.uptimeSeconds;
  if (seconds === 0) return serverSeconds;
  const unwrapped = seconds < 0 ? seconds + UPTIME_WRAP_SECONDS : seconds;
  const toleranceSeconds = SLACK_SECONDS + 0.05 * serverSeconds;
  return Math.abs(unwrapped - serverSeconds) <= toleranceSeconds ? unwrapped : null;
}
