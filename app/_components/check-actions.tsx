'use client';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Play } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { logsPath } from '@/app/_lib/logs-path';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { isProblem } from '@/common/base/check-state';
import { forgettableService } from '@/common/monitoring/check-traits';
import { ForgetItemButton } from './forget-item-button';
import { Button, ButtonLink } from './ui/button';
import { FormError } from './ui/form-error';

export interface CheckOnNode {
  readonly nodeId: string;
  readonly check: string;
  /** Default: the worst. */
  readonly item?: string | undefined;
}

/** What an operator can do about a node's check. */
export function CheckActions(
  props: CheckOnNode & { readonly children?: ReactNode },
): ReactElement | null {
  const { nodeId, check, item, children } = props;
  const { checks } = useTRPC();
  const cache = useQueryClient();
  const enabled = useMayEdit();
  const list = useQuery(checks.list.queryOptions({ nodeId, check }, { gcTime: 0, enabled }));
  const detail = useQuery(checks.get.queryOptions({ nodeId, check }, { enabled }));
  useCheckUpdates([nodeId], () => void (enabled && list.refetch()));
  const run = useMutation(
    checks.run.mutationOptions({
      onSettled: () => cache.invalidateQueries(checks.explain.pathFilter()),
    }),
  );
  const row = list.data?.rows[0];
  if (!enabled || row === undefined) return null;
  const isOfAgent = row.deviceState === undefined;
  const canRun = isOfAgent && detail.data?.definitions.every(({ card }) => card.way !== 'passive');
  const learned = row.items?.find(({ name, canForget }) => name === item && canForget)?.name;
  const forgettable = learned ?? (row.state === 'critical' && forgettableService(row.traits));
  return (
    <div className="flex flex-wrap gap-2">
      {isOfAgent && isProblem(row.state) && (
        <ButtonLink href={logsPath(nodeId, check, item ?? row.items?.[0]?.name)} prefetch={false}>
          View logs
        </ButtonLink>
      )}
      {forgettable && <ForgetItemButton nodeId={nodeId} item={forgettable} />}
      {canRun && (
        <Button icon={Play} busy={run.isPending} onClick={() => run.mutate({ nodeId, check })}>
          Run now
        </Button>
      )}
      {children}
      <FormError>{run.error?.message}</FormError>
    </div>
  );
}
