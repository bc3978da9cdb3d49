import type { Clock } from '@/common/base/clock';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import type { VictoriaClient } from './victoria-client';

const NAME = 'probe_settings';

export interface SettingsProbeDeps {
  readonly client: VictoriaClient;
  readonly clock: Clock;
  readonly retentionMs: number;
}

/**
 * VictoriaMetrics acknowledges and discards samples beyond its retention. Its flags are not visible
 * through a cluster, so this writes a sample twice at the start of our retention and reads it back.
 * A problem is also returned for the few seconds until the first probe is readable.
 */
export async function findSettingsProblem({
  client,
  clock,
  retentionMs,
}: SettingsProbeDeps): Promise<string | undefined> {
  const atMs = (Math.floor((clock.wallMs() - retentionMs) / HOUR_MS) + 2) * HOUR_MS;
  // A range that ends exactly at midnight does not search the index of that day.
  const found = await client.export([NAME], atMs - HOUR_MS, atMs + HOUR_MS);
  const times = found.get(NAME)?.times ?? [];
  if (!times.includes(atMs)) {
    await client.write([[NAME, { times: [atMs, atMs], values: [1, 1] }]]);
  }
  if (times.length === 0) {
    const days = Math.ceil(retentionMs / DAY_MS);
    return `VictoriaMetrics does not return old samples. Start it with -retentionPeriod=${days}d, or lower OPSBRO_KEEP_ROLL_UPS.`;
  }
  return new Set(times).size < times.length
    ? 'VictoriaMetrics counts resent samples twice. Start it with -dedup.minScrapeInterval=1ms.'
    : undefined;
}
