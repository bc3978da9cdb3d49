'use client';
import { useQuery } from '@tanstack/react-query';
import { parseAsString, useQueryState } from 'nuqs';
import { CheckDiagnosis } from '@/app/_components/check-why';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { subjectName } from '@/common/alerting/alert';
import type { IncidentDetail } from '@/common/alerting/incident';
import { MonitorContext } from '../../../monitors/_components/monitor-context';
import { Evidence } from './evidence';
import { IncidentHeader } from './incident-header';
import { IncidentTimeline } from './incident-timeline';
import { MemberTable } from './member-table';
import { type CheckMember, explainedMember } from './prepare-incident';
import { RelatedChanges } from './related-changes';
import { ValueChart } from './value-chart';

interface IncidentViewProps {
  readonly first: IncidentDetail;
  readonly mayAct: boolean;
  readonly mayReadLogs: boolean;
}

/** An incident with its cause, notifications and related changes. */
export function IncidentView({ first, mayAct, mayReadLogs }: IncidentViewProps) {
  const trpc = useTRPC();
  const {
    data: incident,
    error,
    refetch,
  } = useQuery(trpc.alerts.one.queryOptions({ id: first.id }, { initialData: first, gcTime: 0 }));
  useAlertUpdates(() => void refetch());
  useCopyCall({
    title: 'This alert',
    path: 'alerts.one',
    type: 'query',
    input: { id: first.id },
  });
  const [of, setOf] = useQueryState('of', parseAsString.withOptions({ history: 'push' }));
  const explained = explainedMember(incident.members, of);
  return (
    <>
      <IncidentHeader incident={incident} mayAct={mayAct} />
      {error !== null && (
        <ErrorCard title="Failed to refresh the alert">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <div className="grid items-start gap-5 xl:grid-cols-[minmax(0,3fr)_minmax(0,2fr)]">
        <div className="flex min-w-0 flex-col gap-5">
          {explained !== undefined && (
            <ValueChart key={`chart ${explained.key}`} member={explained} incident={incident} />
          )}
          {explained?.evidence !== undefined && (
            <Evidence evidence={explained.evidence} mayReadLogs={mayReadLogs} />
          )}
          <MemberTable
            members={incident.members}
            total={incident.subjects}
            explained={explained?.key}
            onExplain={(key) => void setOf(key)}
          />
          {incident.members.map(
            ({ key, monitor, isGone, isUnreachable }) =>
              monitor &&
              !isGone &&
              !isUnreachable && <MonitorContext key={key} name={monitor.name} />,
          )}
          {explained !== undefined && !explained.isGone && (
            <ExplainedCheck key={explained.key} member={explained} mayRun={mayAct} />
          )}
        </div>
        <div className="flex min-w-0 flex-col gap-5">
          <RelatedChanges entries={incident.related} openedMs={incident.openedMs} />
          <IncidentTimeline incident={incident} mayAct={mayAct} />
        </div>
      </div>
    </>
  );
}

interface ExplainedCheckProps {
  readonly member: CheckMember;
  /** Whether the user may run checks. */
  readonly mayRun: boolean;
}

/** Explains the state of one of the incident's checks. */
function ExplainedCheck({ member, mayRun }: ExplainedCheckProps) {
  const { nodeId, nodeName, check } = member;
  const trpc = useTRPC();
  const { data } = useQuery(trpc.checks.get.queryOptions({ nodeId, check }));
  // Passive checks cannot be run.
  const canRun = data?.definitions.every(({ card }) => card.way !== 'passive') ?? false;
  return (
    <Card title={`Explanation of ${subjectName(member)} on ${nodeName}`}>
      <CheckDiagnosis nodeId={nodeId} check={check} item={member.item} mayRun={mayRun && canRun} />
    </Card>
  );
}
