'use client';
import { useQuery } from '@tanstack/react-query';
import { useTRPC } from './trpc';

/** Why the external sample store is unavailable or incomplete. `HealthLink` fetches the data. */
export function useSampleOutage(): string | null {
  const { data } = useQuery(useTRPC().health.server.queryOptions(undefined, { enabled: false }));
  return data?.store.external?.outage ?? null;
}
