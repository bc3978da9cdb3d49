'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC, useTRPCClient } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';

/** After an upgrade, offers to enable the new alerts, and shows what they would have sent. */
export function RecordedAlertsCard(): ReactElement | null {
  const client = useTRPCClient();
  const mayEdit = useMayEdit();
  const { data, refetch } = useQuery(useTRPC().alerts.recorded.queryOptions());
  const enable = useMutation({
    mutationFn: (id: string) => client.silences.end.mutate({ id }),
    onSuccess: () => refetch(),
  });
  if (!data) return null;
  const { silenceId, total, rows } = data;
  return (
    <Card title="New alerts are only recorded">
      <div className="flex flex-col items-start gap-3">
        <p className="text-ink-2">
          OpsBro now probes your services from other nodes, and notices what disappears or departs
          from its usual range. These alerts notify nobody yet.{' '}
          {total === 0
            ? 'They would have sent nothing since the upgrade.'
            : `Since the upgrade, you would have received ${formatPlural(total, 'alert')}${total > rows.length ? ', most recently' : ''}:`}
        </p>
        {rows.length > 0 && (
          <ul aria-label="Recorded alerts" className="flex flex-col gap-2">
            {rows.map(({ id, title, closedMs }) => (
              <li key={id} className="[overflow-wrap:anywhere]">
                <Link
                  href={`/alerts/${id}`}
                  prefetch={false}
                  className="text-accent hover:underline"
                >
                  {title}
                </Link>{' '}
                <span className="text-small text-ink-3">
                  {closedMs === null ? 'open' : 'ended'}
                </span>
              </li>
            ))}
          </ul>
        )}
        {mayEdit && (
          <Button busy={enable.isPending} onClick={() => enable.mutate(silenceId)}>
            Enable notifications
          </Button>
        )}
        {enable.error && (
          <p role="alert" className="text-critical">
            {enable.error.message}
          </p>
        )}
      </div>
    </Card>
  );
}
