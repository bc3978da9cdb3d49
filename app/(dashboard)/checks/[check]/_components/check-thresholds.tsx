'use client';

import { useQuery } from '@tanstack/react-query';
import { ThresholdLevels } from '@/app/_components/thresholds/threshold-levels';
import { Card } from '@/app/_components/ui/card';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';

/** The check's thresholds and overrides, with the levels that win. */
export function CheckThresholds({ check, nodeId }: { check: string; nodeId: string | undefined }) {
  const input = { check, ...(nodeId !== undefined && { nodeId }) };
  const { data, error } = useQuery(
    useTRPC().checks.thresholds.queryOptions(input, { retry: false }),
  );
  return (
    <Card title="Thresholds">
      {data !== undefined && (
        <ThresholdLevels
          thresholds={data}
          subject={nodeId === undefined ? 'nodes without overrides' : 'this node'}
        />
      )}
      {data === undefined &&
        (error === null ? (
          <Skeleton className="h-16" />
        ) : (
          <p className="text-ink-2">{error.message}</p>
        ))}
    </Card>
  );
}
