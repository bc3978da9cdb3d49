'use client';
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Split } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { Role } from '@/common/admin/user';
import type { ChannelRow } from '@/common/alerting/channel';
import type { RouteRow, RouteStatus } from '@/common/alerting/route-view';
import { movedTo, rotasOf } from './prepare-routes';
import { RemoveRouteDialog } from './remove-route-dialog';
import { RouteItem } from './route-item';
import { useWeek } from './use-week';
import { WeekCard } from './week-card';

const RouteDialog = dynamic(() => import('./route-dialog').then((module) => module.RouteDialog), {
  ssr: false,
});

const OverrideDialog = dynamic(
  () => import('./override-dialog').then((module) => module.OverrideDialog),
  { ssr: false },
);

/** Active hours and handovers pass without an event. */
const REFRESH_MS = 60_000;

type OpenDialog =
  | { readonly action: 'add' | 'override' }
  | { readonly action: 'edit' | 'remove'; readonly of: RouteRow };

interface RouteListProps {
  readonly first: readonly RouteRow[];
  readonly firstChannels: readonly ChannelRow[];
  readonly firstStatus: readonly RouteStatus[];
  readonly role: Role;
}

/** Who is notified this week, and the routes in evaluation order. */
export function RouteList({ first, firstStatus, firstChannels, role }: RouteListProps) {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const routes = useQuery(
    trpc.routes.list.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: REFRESH_MS,
    }),
  );
  const status = useQuery(
    trpc.routes.status.queryOptions(undefined, {
      initialData: [...firstStatus],
      refetchInterval: REFRESH_MS,
    }),
  );
  const channels = useQuery(
    trpc.channels.list.queryOptions(undefined, { initialData: [...firstChannels] }),
  );
  const hasChannel = channels.data.length > 0;
  const refresh = () => {
    for (const query of [routes, status, channels]) void query.refetch();
    void queries.invalidateQueries(trpc.routes.week.pathFilter());
  };
  useAlertUpdates(refresh);
  useCopyCall({ title: 'Routes', path: 'routes.list', type: 'query' });
  const week = useWeek();
  const timeZone = week.timeZone ?? 'UTC';
  const order = useMutation(trpc.routes.order.mutationOptions({ onSettled: refresh }));
  const removeOverride = useMutation(
    trpc.routes.removeOverride.mutationOptions({ onSettled: refresh }),
  );
  const [open, setOpen] = useState<OpenDialog>();
  const dialog = {
    channels: channels.data,
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      refresh();
    },
  };
  const ids = routes.data.map(({ id }) => id);
  const [rota, ...otherRotas] = rotasOf(routes.data);
  const [mayChange, mayOverride] = [role === 'admin', role !== 'viewer'];
  return (
    <>
      <WeekCard
        week={week}
        routes={routes.data}
        actions={
          mayOverride &&
          rota !== undefined && (
            <Button onClick={() => setOpen({ action: 'override' })}>Add override</Button>
          )
        }
      />
      <Card
        flush
        title="Routes"
        note="the first match wins"
        actions={
          mayChange && (
            <Button variant="primary" onClick={() => setOpen({ action: 'add' })}>
              New route
            </Button>
          )
        }
      >
        <FormError>{(order.error ?? removeOverride.error)?.message}</FormError>
        {routes.data.length === 0 ? (
          <EmptyState
            icon={Split}
            title={hasChannel ? 'No routes: every channel receives all alerts' : 'No channel yet'}
            action={!hasChannel && <ButtonLink href="/alerts/channels">Add a channel</ButtonLink>}
          >
            Routes send matching alerts to channels or a weekly on-call rota, and escalate
            unacknowledged alerts. Once a route exists, an alert that matches none notifies nobody,
            so start with one that matches all alerts.
          </EmptyState>
        ) : (
          <ol>
            {routes.data.map((route, index) => (
              <RouteItem
                key={route.id}
                route={route}
                status={status.data.find(({ id }) => id === route.id)}
                timeZone={timeZone}
                onRemoveOverride={mayOverride ? removeOverride.mutate : undefined}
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
      {open?.action === 'override' && rota !== undefined && (
        <OverrideDialog rotas={[rota, ...otherRotas]} timeZone={timeZone} {...dialog} />
      )}
      {open?.action === 'add' && <RouteDialog {...dialog} />}
      {open?.action === 'edit' && <RouteDialog route={open.of} {...dialog} />}
      {open?.action === 'remove' && <RemoveRouteDialog route={open.of} {...dialog} />}
    </>
  );
}
