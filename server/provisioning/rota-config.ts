import { localText } from '@/common/alerting/engine/rota-calendar';
import { type Rota, type RotaOverride, readPeriod } from '@/common/alerting/rota';
import { readTime } from '@/common/base/read-time';
import { isKnownTimeZone, requireTimeZone } from '@/common/base/time-zone';
import { wallTimeOf } from '@/common/base/zoned-time';
import { type ApplyContext, locating } from './apply-context';
import type { StepEntry } from './config-schema';

/** Omits overrides that have ended. */
export function exportRota(
  { start, timeZone, overrides }: Rota,
  nameOf: (channelId: string) => string,
  nowMs: number,
): object {
  const upcoming = overrides
    .filter(({ untilMs }) => untilMs > nowMs)
    .map(({ fromMs, untilMs, channelId }) => ({
      from: timeText(fromMs, timeZone),
      until: timeText(untilMs, timeZone),
      channel: nameOf(channelId),
    }));
  return { start, timezone: timeZone, ...(upcoming.length > 0 && { overrides: upcoming }) };
}

/** Local time, unless that would be read as another instant, as in a repeated hour. */
function timeText(atMs: number, timeZone: string): string {
  const local = isKnownTimeZone(timeZone) ? localText(wallTimeOf(atMs, timeZone)) : '';
  return readTime(local, timeZone).atMs === atMs ? local : new Date(atMs).toISOString();
}

/** Without the key `overrides`, the result has none either, so that the stored ones are kept. */
export async function rotaOf(
  { changes, clock }: ApplyContext,
  { start, timezone: timeZone, overrides: typed }: NonNullable<StepEntry['rota']>,
  at: (...keys: PropertyKey[]) => string,
  idOf: (name: string, position: string) => string,
): Promise<Omit<Rota, 'overrides'> & Partial<Rota>> {
  await locating(at('timezone'), () => requireTimeZone(timeZone));
  if (typed === undefined) return { start, timeZone };
  const overrides: RotaOverride[] = [];
  for (const [index, override] of typed.entries()) {
    const position = at('overrides', index);
    const period = await locating(position, () => readPeriod(override, timeZone));
    if (period.untilMs <= clock.wallMs()) changes.warn(position, ['The override has ended.']);
    else overrides.push({ ...period, channelId: idOf(override.channel, position) });
  }
  return { start, timeZone, overrides };
}
