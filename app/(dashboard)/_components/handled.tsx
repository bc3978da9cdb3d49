'use client';
import { useQuery } from '@tanstack/react-query';
import { BellOff, UserCheck } from 'lucide-react';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { IncidentRow } from '@/common/alerting/incident';
import type { Attention } from '@/common/fleet/node';
import { handledBy } from './prepare-handled';

const REFRESH_MS = 30_000;
const INCIDENTS_MAX = 200;
const NONE: readonly IncidentRow[] = [];

/** Open incidents, for marking acknowledged and silenced items. */
export function useOpenIncidents(): {
  /** Most severe first. */
  readonly incidents: readonly IncidentRow[];
  /** Whether the list is truncated. */
  readonly isCut: boolean;
} {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.alerts.list.queryOptions({ limit: INCIDENTS_MAX }, { refetchInterval: REFRESH_MS }),
  );
  useAlertUpdates(() => void refetch());
  return { incidents: data?.rows ?? NONE, isCut: data !== undefined && data.next !== null };
}

interface HandledProps {
  readonly item: Pick<Attention, 'check' | 'nodeId' | 'nodes'>;
  readonly incidents: readonly IncidentRow[];
}

/** Marks an item as acknowledged or suppressed. */
export function Handled({ item, incidents }: HandledProps) {
  const incident = handledBy(item, incidents);
  return incident === undefined ? null : <HandledMark incident={incident} />;
}

/** Marks an incident as acknowledged or suppressed. */
export function HandledMark({ incident }: { readonly incident: IncidentRow }) {
  const { standing, ack, held } = incident;
  if (standing === 'needs-you') return null;
  const Icon = standing === 'acknowledged' ? UserCheck : BellOff;
  const word = ack === null ? 'suppressed' : `acknowledged by ${ack.by}`;
  return (
    <span title={held} className="inline-flex max-w-full items-center gap-1 text-small text-ink-3">
      <Icon aria-hidden className="size-3 shrink-0" />
      <span className="truncate">{word}</span>
    </span>
  );
}
