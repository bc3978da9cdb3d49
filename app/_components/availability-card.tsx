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
  const measuredMs = spent.upMs + downMs;
  const periods = (measuredMs + maintenanceMs + unknownMs) / (spent.days * 86_400_000);
  // The times of several nodes are summed, so they can exceed the period.
  const nodes = Math.max(1, Math.round(periods));
  const isNew = periods < 0.999;
  // A new node's time before its enrolment is unknown, so its measured time says more.
  const isMostlyUnknown = unknownMs > measuredMs;
  const parts = [
    ['down', downMs],
    ['maintenance', maintenanceMs],
    ['measured', isNew || isMostlyUnknown ? measuredMs : 0],
    ['without data', isNew || !isMostlyUnknown ? unknownMs : 0],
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
