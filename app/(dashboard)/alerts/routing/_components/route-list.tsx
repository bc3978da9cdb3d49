'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Split } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { ChannelRow } from '@/common/alerting/channel';
import type { RouteRow } from '@/common/alerting/route-view';
import { movedTo } from './prepare-routes';
import { RemoveRouteDialog } from './remove-route-dialog';
import { RouteItem } from './route-item';
import { RouteTester } from './route-tester';

const RouteDialog = dynamic(() => import('./route-dialog').then((module) => module.RouteDialog), {
  ssr: false,
});

interface RouteListProps {
  readonly first: readonly RouteRow[];
  readonly firstChannels: readonly ChannelRow[];
  readonly mayChange: boolean;
}

/** Notification routes in evaluation order. */
export function RouteList({ first, firstChannels, mayChange }: RouteListProps) {
  const trpc = useTRPC();
  const routes = useQuery(trpc.routes.list.queryOptions(undefined, { initialData: [...first] }));
  const channels = useQuery(
    trpc.channels.list.queryOptions(undefined, { initialData: [...firstChannels] }),
  );
  const refresh = () => void Promise.all([routes.refetch(), channels.refetch()]);
  useAlertUpdates(refresh);
  useCopyCall({ title: 'Routes', path: 'routes.list', type: 'query' });
  const order = useMutation(trpc.routes.order.mutationOptions({ onSettled: refresh }));
  const [isAdding, setIsAdding] = useState(false);
  const [open, setOpen] = useState<{ of: RouteRow; action: 'edit' | 'remove' }>();
  const close = () => {
    setIsAdding(false);
    setOpen(undefined);
  };
  const dialog = {
    channels: channels.data,
    onClose: close,
    onDone() {
      close();
      refresh();
    },
  };
  const ids = routes.data.map(({ id }) => id);
  return (
    <>
      <Card
        flush
        title="Routing"
        note="evaluated in order; the first match wins"
        actions={
          mayChange && (
            <Button variant="primary" onClick={() => setIsAdding(true)}>
              New route
            </Button>
          )
        }
      >
        <FormError>{order.error?.message}</FormError>
        {routes.data.length === 0 ? (
          <EmptyState icon={Split} title="No routes: every channel receives all alerts">
            Routes send matching alerts to channels and escalate unacknowledged alerts. Once a route
            exists, an alert that matches none notifies nobody, so start with one that matches all
            alerts.
          </EmptyState>
        ) : (
          <ol>
            {routes.data.map((route, index) => (
              <RouteItem
                key={route.id}
                route={route}
                channels={channels.data}
                index={index}
                count={routes.data.length}
                onAction={mayChange ? (action) => setOpen({ of: route, action }) : undefined}
                onMove={(to) => order.mutate({ ids: [...movedTo(ids, index, to)] })}
              />
            ))}
          </ol>
        )}
      </Card>
      <Card title="Test routing">
        <RouteTester />
      </Card>
      {isAdding && <RouteDialog {...dialog} />}
      {open?.action === 'edit' && <RouteDialog route={open.of} {...dialog} />}
      {open?.action === 'remove' && <RemoveRouteDialog route={open.of} {...dialog} />}
    </>
  );
}
