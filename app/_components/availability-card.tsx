import { formatSeconds } from '@/common/base/format';
import { type Availability, availablePercent, percentText } from '@/common/monitoring/availability';
import { Card } from './ui/card';

interface AvailabilityCardProps {
  readonly availability: readonly Availability[];
  readonly note?: string | undefined;
}

/** Uptime and excluded time. */
export function AvailabilityCard({ availability, note }: AvailabilityCardProps) {
  return (
    <Card title="Availability" note={note}>
      <dl className="grid grid-cols-2 gap-x-6 gap-y-4 sm:grid-cols-4">
        {availability.map((spent) => (
          <div key={spent.days} className="min-w-0">
            <dt className="text-small text-ink-3">
              {spent.days === 1 ? 'Last 24 h' : `Last ${spent.days} days`}
            </dt>
            <dd>
              <Spent {...spent} />
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

function Spent({ downMs, maintenanceMs, unknownMs, ...spent }: Availability) {
  const percent = availablePercent({ ...spent, downMs });
  // The times of several nodes are summed, so they can exceed the period.
  const nodes = Math.max(
    1,
    Math.round((spent.upMs + downMs + maintenanceMs + unknownMs) / (spent.days * 86_400_000)),
  );
  const parts = [
    ['down', downMs],
    ['maintenance', maintenanceMs],
    // For a new monitor or node, the measured time says more than the rest of the period.
    unknownMs > spent.upMs + downMs
      ? (['measured', spent.upMs + downMs] as const)
      : (['without data', unknownMs] as const),
  ] as const;
  return (
    <>
      <span className="block font-medium tabular-nums">
        {percent === null ? 'No data' : percentText(percent)}
      </span>
      {parts
        .filter(([, ms]) => ms >= 1_000)
        .map(([word, ms]) => (
          <span key={word} className="block text-small text-ink-3">
            {formatSeconds(ms / nodes / 1_000)} {word}
          </span>
        ))}
    </>
  );
}
