'use client';

import { useQuery } from '@tanstack/react-query';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPCClient } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import type { OpenIncidentPage } from '@/common/alerting/incident';
import type { CheckState } from '@/common/base/check-state';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import type { CheckTotals } from '@/common/monitoring/check-view';
import { activeMonitorStates } from '@/common/monitoring/monitor-view';

const REFRESH_MS = 15_000;

export interface FleetHealth {
  readonly checks: CheckTotals;
  readonly incidents: OpenIncidentPage;
  readonly monitorStates: readonly CheckState[];
  readonly compliance: ComplianceOverview;
}

export function useFleetHealth(first: FleetHealth): FleetHealth {
  const api = useTRPCClient();
  const paused = usePausedAtMs() !== null;
  const live = {
    staleTime: REFRESH_MS,
    gcTime: 0,
    refetchInterval: paused ? (false as const) : REFRESH_MS,
  };
  // The keys are private: initial data in a query that the navigation shares would break hydration.
  const checks = useQuery({
    ...live,
    queryKey: ['fleet-checks'],
    queryFn: () => api.checks.counts.query(),
    initialData: first.checks,
  });
  const incidents = useQuery({
    ...live,
    queryKey: ['fleet-incidents'],
    queryFn: () => api.alerts.list.query({ limit: 5 }),
    initialData: first.incidents,
  });
  const compliance = useQuery({
    ...live,
    queryKey: ['fleet-compliance'],
    queryFn: () => api.compliance.overview.query(),
    initialData: first.compliance,
  });
  const monitors = useQuery({
    ...live,
    queryKey: ['fleet-monitors'],
    queryFn: async () => activeMonitorStates(await api.monitors.list.query()),
    initialData: first.monitorStates,
  });
  useCheckUpdates(undefined, () => void checks.refetch());
  useAlertUpdates(() => void incidents.refetch());
  return {
    checks: checks.data,
    incidents: incidents.data,
    monitorStates: monitors.data,
    compliance: compliance.data,
  };
}
