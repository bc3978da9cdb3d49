import Link from 'next/link';
import { counterOf } from '@/app/_components/counter';
import { useSummary } from '@/app/_components/problem-summary';
import { Card } from '@/app/_components/ui/card';
import { StatusIcon } from '@/app/_components/ui/status';
import { formatCount } from '@/common/base/format';
import { useOpenIncidents } from '../handled';

const SHOWN_MAX = 5;

/** The most severe open incidents, including those of monitors, which concern no node. */
export function OpenIncidents() {
  const { incidents } = useOpenIncidents();
  const { failing } = counterOf(useSummary().alerts);
  if (incidents.length === 0) return null;
  return (
    <Card flush title="Open alerts" note={formatCount(failing)}>
      <ul className="py-1.5">
        {incidents.slice(0, SHOWN_MAX).map(({ id, title, severity }) => (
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
