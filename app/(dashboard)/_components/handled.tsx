'use client';
import { useQuery } from '@tanstack/react-query';
import { BellOff, UserCheck } from 'lucide-react';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertPulse } from '@/app/_lib/use-alert-pulse';
import type { IncidentRow } from '@/common/alerting/incident';
import type { Attention } from '@/common/fleet/node';
import { handledBy } from './prepare-handled';

const REFRESH_MS = 30_000;
const INCIDENTS_MAX = 200;
const NONE: readonly IncidentRow[] = [];

/** What is open, for lists that mark what somebody sees to or what is silenced. */
export function useOpenIncidents(): {
  /** The worst first. */
  readonly incidents: readonly IncidentRow[];
  /** Whether there are more than these. */
  readonly isCut: boolean;
} {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.alerts.list.queryOptions({ limit: INCIDENTS_MAX }, { refetchInterval: REFRESH_MS }),
  );
  useAlertPulse(() => void refetch());
  return { incidents: data?.rows ?? NONE, isCut: data !== undefined && data.next !== null };
}

interface HandledProps {
  readonly item: Pick<Attention, 'check' | 'nodeId' | 'nodes'>;
  readonly incidents: readonly IncidentRow[];
}

/** That somebody sees to it, or why nobody is told; nothing where it waits for a person. */
export function Handled({ item, incidents }: HandledProps) {
  const incident = handledBy(item, incidents);
  return incident === undefined ? null : <HandledMark incident={incident} />;
}

/** How an alert stands with people; nothing where it waits for one. */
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
