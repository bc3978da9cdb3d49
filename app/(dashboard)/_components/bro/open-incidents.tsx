import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { StatusIcon } from '@/app/_components/ui/status';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import { formatCount } from '@/common/base/format';

/** The most severe open incidents, including those of monitors, which concern no node. */
export function OpenIncidents({ incidents }: { incidents: OpenIncidentPage }) {
  if (incidents.rows.length === 0) return null;
  return (
    <Card flush title="Open incidents" note={formatCount(incidents.total)}>
      <ul className="py-1.5">
        {incidents.rows.map(({ id, title, severity }) => (
          <li key={id}>
            <Link
              href={`/alerts/${id}`}
              prefetch={false}
              className="flex min-h-8 items-center gap-2 px-4 py-1 [overflow-wrap:anywhere] hover:bg-hover max-md:min-h-11"
            >
              <StatusIcon kind={severity} label={severity} />
              {title}
            </Link>
          </li>
        ))}
      </ul>
    </Card>
  );
}
