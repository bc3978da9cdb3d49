'use client';
import { useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { formatCount, formatPlural } from '@/common/base/format';
import { STATUS_TEXT } from '../ui/status';

const REFRESH_MS = 30_000;

/** The number of unhandled alerts, hidden at zero. */
export function UnhandledCount() {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data, refetch } = useQuery(
    trpc.alerts.list.queryOptions(
      { standings: ['needs-you'], limit: 1 },
      { staleTime: REFRESH_MS, refetchInterval: paused ? false : REFRESH_MS },
    ),
  );
  useAlertUpdates(() => void refetch());
  const needing = data?.counts['needs-you'] ?? 0;
  // Rows are sorted by severity.
  const severity = data?.rows[0]?.severity ?? 'ok';
  if (needing === 0) return null;
  return (
    <span
      title={formatPlural(needing, 'alert needs attention', 'alerts need attention')}
      className={`ml-auto text-small font-medium ${STATUS_TEXT[severity]}`}
    >
      {formatCount(needing)}
      <span className="sr-only"> {needing === 1 ? 'needs attention' : 'need attention'}</span>
    </span>
  );
}
