import type { DeviceReading, ProfileReading } from '@/common/monitoring/devices/device-reading';
import { hashOfText } from '@/common/node/text-hash';
import type { Report } from '@/common/protocol/report';
import { advanceCheck, type MeasuredCheck } from './advance-check';
import { deviceDocuments } from './device-documents';
import type { DeviceMemory, PollTime } from './device-memory';
import { type DeviceSample, deviceSamples } from './device-samples';
import { secondsBetween } from './poll-interval';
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

/** Turns a poll into the checks and samples of a report. */
export function evaluateReading(
  before: DeviceMemory | null,
  reading: DeviceReading,
  context: ReadingContext,
): EvaluatedReading {
  const { atMs, intervalMs } = context;
  const { ports: readings, profiles, emptyProfiles, uptimeSeconds, ...system } = reading;
  const polled = { atMs, uptimeSeconds };
  const poll = portPollOf(before, polled, context);
  const restartedMs = poll.hasRestarted ? atMs : (before?.restartedMs ?? null);
  const ports = trackPorts(before?.ports ?? [], readings, poll);
  const sinceRestartMs = restartedMs === null ? Infinity : Math.abs(atMs - restartedMs);
  const measured = [
    ...(ports.length === 0 ? [] : [portCheck(ports, sinceRestartMs)]),
    ...profiles.flatMap(profileCheck),
  ];
  const checks = [...measured, ...lostChecks(before, emptyProfiles)];
  const advanced = checks.map((check) =>
    advanceCheck(
      before?.checks.find(({ id }) => id === check.id),
      check,
      atMs,
    ),
  );
  const documents = deviceDocuments(reading, checks, intervalMs);
  const documentsHash = hashOfText(JSON.stringify(documents));
  return {
    checks: advanced.map(({ status }) => status),
    checkEvents: advanced.flatMap(({ events }) => events),
    documents: documentsHash === before?.documentsHash ? [] : documents,
    samples: deviceSamples(reading, ports),
    memory: {
      system,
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
): PortPoll {
  const hasRestarted = before !== null && secondsBetween(before.polled, polled) === null;
  const elapsed = before === null || hasRestarted ? null : secondsBetween(before.counted, polled);
  const seconds = elapsed !== null && elapsed >= 0 ? elapsed : null;
  const isEarly = seconds !== null && seconds * 1_000 < intervalMs / 2;
  return { ...polled, isFirst: before === null, hasRestarted, seconds, isEarly, watches };
}

function profileCheck({ items, metrics: _metrics, ...profile }: ProfileReading): MeasuredCheck[] {
  const { attempts } = profile;
  const results = items.flatMap(({ name, result }) =>
    result === null ? [] : [{ name, ...result, attempts }],
  );
  return results.length === 0 ? [] : [{ ...profile, emptyOutput: '', items: results }];
}

/** A check whose data disappears is unknown for a while before it is removed. */
function lostChecks(
  before: DeviceMemory | null,
  emptyProfiles: readonly string[],
): MeasuredCheck[] {
  return (before?.checks ?? [])
    .filter(({ id }) => emptyProfiles.includes(id))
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
