import type { ChannelSettings } from '@/common/alerting/channels/channel-settings';
import type { ProbeSecrets } from '@/common/monitoring/probe-secrets';

/** The configuration of another tool, before it is compared with ours. */
export interface ToolExport {
  readonly tool: 'Uptime Kuma' | 'Healthchecks';
  readonly monitors: readonly ExportedMonitor[];
  readonly channels: readonly ExportedChannel[];
  /** What else is not carried over. */
  readonly notes: readonly string[];
}

export interface ExportedMonitor {
  /** Its ID in that tool, or else its position. */
  readonly line: number;
  readonly title: string;
  readonly channelIds: readonly number[];
  /** @throws {Error} with the reason, if an OpsBro monitor could be up where this one is down */
  convert(draft: MonitorDraft): Record<string, unknown>;
}

/** Collects what a conversion produces besides the keys of the monitor's file. */
export interface MonitorDraft {
  /** Settings that are not carried over, or that behave differently. */
  readonly notes: string[];
  secrets: ProbeSecrets;
  /** The secret part of a heartbeat's former URL. */
  token?: string;
}

export interface ExportedChannel {
  readonly id: number;
  readonly name: string;
  /** New monitors get it. */
  readonly isDefault: boolean;
  /** @throws {Error} with the reason, if it is not supported */
  convert(notes: string[]): ChannelSettings;
}

/** Replaces control characters, and shortens between characters. */
export function nameOf(written: string, lengthMax: number): string {
  return written
    .replace(/\p{Cc}+/gu, ' ')
    .slice(0, lengthMax)
    .replace(/\p{Surrogate}$/u, '')
    .trim();
}

const TAGS_MAX = 20;
const TAG_LENGTH_MAX = 40;

export function tagsOf(written: readonly string[], { notes }: MonitorDraft): string[] {
  const tags = written.flatMap((name) => {
    const tag = nameOf(name.replace(/[\s,]+/g, ' '), TAG_LENGTH_MAX);
    if (tag !== name.trim()) notes.push(`The tag "${name}" is now "${tag}".`);
    return tag || [];
  });
  const distinct = [...new Set(tags)];
  if (distinct.length > TAGS_MAX)
    notes.push(`Tags beyond ${TAGS_MAX} are dropped: ${distinct.slice(TAGS_MAX).join(', ')}.`);
  return distinct.slice(0, TAGS_MAX);
}

/** A duration as a user would write it, limited to what the key allows. */
export function durationOf(
  label: string,
  seconds: number,
  [min, max]: readonly [number, number],
  { notes }: MonitorDraft,
): string {
  const limited = Math.min(max, Math.max(min, seconds));
  if (limited !== seconds)
    notes.push(`The ${label} is ${secondsText(limited)} instead of ${secondsText(seconds)}.`);
  return secondsText(limited);
}

function secondsText(seconds: number): string {
  for (const [unit, size] of Object.entries({ d: 86_400, h: 3_600, m: 60 }))
    if (seconds > 0 && seconds % size === 0) return `${seconds / size}${unit}`;
  return Number.isInteger(seconds) ? `${seconds}s` : `${Math.round(seconds * 1_000)}ms`;
}
