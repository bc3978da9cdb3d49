import { HOUR_MS } from '@/common/base/duration';
import { formatPlural, formatSeconds } from '@/common/base/format';

/** A newly critical problem, another new or worsened one, or anything else. */
export type Urgency = 'critical' | 'problem' | 'routine';

/** Share of the limit reserved for new critical problems, so that others cannot crowd them out. */
const RESERVE_SHARE = 0.2;

/** The longest that any limit delays a new problem. */
const PROBLEM_WAIT_MS_MAX = 300_000;

/** The most send times that agents and servers accept from each other. */
const SENT_MAX = 10_000;

/** The number of messages within an hour after which digests begin. */
function promptMax(hourlyMax: number): number {
  return Math.max(1, hourlyMax - Math.ceil(hourlyMax * RESERVE_SHARE));
}

/** Digests are sent at half the rate of the limit, or faster if a new problem would wait too long. */
function digestIntervalMs(hourlyMax: number, urgency: Urgency): number {
  const intervalMs = Math.ceil((2 * HOUR_MS) / hourlyMax);
  return urgency === 'routine' ? intervalMs : Math.min(intervalMs, PROBLEM_WAIT_MS_MAX);
}

/**
 * The earliest time of a channel's next message: when it is below its limit again, or its next
 * digest is due.
 * @param sentMs oldest first
 */
export function releaseMs(sentMs: readonly number[], hourlyMax: number, urgency: Urgency): number {
  const firstMs = sentMs.at(urgency === 'critical' ? -hourlyMax : -promptMax(hourlyMax));
  if (firstMs === undefined) return 0;
  return Math.min(firstMs + HOUR_MS, (sentMs.at(-1) ?? 0) + digestIntervalMs(hourlyMax, urgency));
}

export function isInDigests(sentMs: readonly number[], hourlyMax: number, nowMs: number): boolean {
  return (sentMs.at(-promptMax(hourlyMax)) ?? Number.NEGATIVE_INFINITY) > nowMs - HOUR_MS;
}

/**
 * Adds a send time. After an announcement, the list keeps its length until the rate has halved, so
 * that neither a restart nor a rate near the limit repeats the announcement.
 * @returns the new list, and the announcement if this message starts the digests
 */
export function countMessage(
  before: readonly number[],
  hourlyMax: number,
  nowMs: number,
): { readonly sentMs: readonly number[]; readonly announcement: string | undefined } {
  const max = promptMax(hourlyMax);
  const recent = before.filter((sentMs) => sentMs > nowMs - HOUR_MS).length;
  const isAnnounced = before.length >= max && recent >= max / 2;
  const length = Math.max(recent + 1, isAnnounced ? max : 0);
  const sentMs = [...before, nowMs].slice(-Math.min(length, SENT_MAX));
  if (isAnnounced || length < max) return { sentMs, announcement: undefined };
  const wait = formatSeconds(Math.ceil(digestIntervalMs(hourlyMax, 'problem') / 1_000));
  const place = max < hourlyMax ? 'is near' : 'has reached';
  const digests = `further notifications are combined into digests, and a new problem waits ${wait} at most`;
  return { sentMs, announcement: `this channel ${place} its ${limitText(hourlyMax)}: ${digests}` };
}

/** `limit of 60 messages per hour` */
export function limitText(hourlyMax: number): string {
  return `limit of ${formatPlural(hourlyMax, 'message')} per hour`;
}
