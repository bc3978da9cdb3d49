import { DAY_MS } from '@/common/base/duration';

interface PromqlSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number | null;
}

export interface DiskForecast {
  readonly node: string;
  readonly mount: string;
  readonly usedPercent: number | null;
  readonly availableBytes: number;
  /** Null without enough samples. */
  readonly growthBytesPerDay: number | null;
  /** Infinity if it does not grow; null if that is unknown. */
  readonly fullInMs: number | null;
  /** The trend comes from less than ten minutes of samples. */
  readonly isEarly: boolean;
}

export interface DiskSamples {
  readonly available: readonly PromqlSample[];
  readonly used: readonly PromqlSample[];
  /** Of the available bytes, per second. */
  readonly trend: readonly PromqlSample[];
  /** The disks with samples that are older than ten minutes. */
  readonly older: readonly PromqlSample[];
}

export function diskQueries(period: string): Record<keyof DiskSamples, string> {
  return {
    available: 'diskusage_available_bytes',
    used: 'diskusage_pct_used',
    trend: `deriv(diskusage_available_bytes[${period}])`,
    older: `count_over_time(diskusage_available_bytes[${period}] offset 10m)`,
  };
}

/** The disk that fills first comes first, and otherwise the fullest. */
export function forecastDisks({ available, used, trend, older }: DiskSamples): DiskForecast[] {
  const [percents, rates, withHistory] = [byDisk(used), byDisk(trend), byDisk(older)];
  const disks = available.flatMap(({ labels, value: availableBytes }): DiskForecast[] => {
    if (availableBytes === null) return [];
    const rate = rates.get(keyOf(labels)) ?? null;
    const growthBytesPerDay = rate === null ? null : (-rate * DAY_MS) / 1_000;
    return [
      {
        node: labels.node ?? '',
        mount: labels.mount ?? '',
        usedPercent: percents.get(keyOf(labels)) ?? null,
        availableBytes,
        growthBytesPerDay,
        fullInMs: fullInMs(availableBytes, growthBytesPerDay),
        isEarly: rate !== null && !withHistory.has(keyOf(labels)),
      },
    ];
  });
  const rank = ({ fullInMs }: DiskForecast): number =>
    Math.min(fullInMs ?? Infinity, Number.MAX_VALUE);
  return disks.sort(
    (one, other) => rank(one) - rank(other) || (other.usedPercent ?? 0) - (one.usedPercent ?? 0),
  );
}

function fullInMs(availableBytes: number, growthBytesPerDay: number | null): number | null {
  if (availableBytes <= 0) return 0;
  if (growthBytesPerDay === null) return null;
  return growthBytesPerDay > 0 ? (availableBytes / growthBytesPerDay) * DAY_MS : Infinity;
}

function byDisk(samples: readonly PromqlSample[]): ReadonlyMap<string, number | null> {
  return new Map(samples.map(({ labels, value }) => [keyOf(labels), value]));
}

function keyOf({ __name__: _name, ...labels }: PromqlSample['labels']): string {
  return JSON.stringify(Object.entries(labels).sort());
}
