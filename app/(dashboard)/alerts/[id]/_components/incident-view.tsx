'use client';
import { useQuery } from '@tanstack/react-query';
import { parseAsString, useQueryState } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { ValueChart } from '@/app/_components/chart/value-chart';
import { CheckDiagnosis } from '@/app/_components/check-why';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { IncidentDetail } from '@/common/alerting/incident';
import { MonitorContext } from '../../../monitors/_components/monitor-context';
import { Evidence } from './evidence';
import { IncidentHeader } from './incident-header';
import { IncidentTimeline } from './incident-timeline';
import { LikelyCause } from './likely-cause';
import { MemberTable } from './member-table';
import { NotificationSummary } from './notification-summary';
import { PeerDifferences } from './peer-differences';
import { type CheckMember, explainedMember } from './prepare-incident';
import { CheckActions, SingleProblem } from './single-problem';

interface IncidentViewProps {
  readonly first: IncidentDetail;
  readonly mayAct: boolean;
  readonly mayReadLogs: boolean;
}

/** What is wrong, who was notified, the chart and evidence, and then the likely cause. */
export function IncidentView({ first, mayAct, mayReadLogs }: IncidentViewProps): ReactElement {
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
  const { members, subjects } = incident;
  const explained = explainedMember(members, of);
  const subject = explained ?? members[0];
  const node = subject?.nodeId ? { id: subject.nodeId, name: subject.nodeName } : undefined;
  // A rule can report its drift after the alert has opened.
  const causeNode = incident.targetNode ?? node;
  useRuleUpdates(causeNode === undefined ? [] : [causeNode.id], () => void refetch());
  return (
    <>
      <IncidentHeader incident={incident} mayAct={mayAct} />
      {error !== null && (
        <ErrorCard title="Failed to refresh the alert">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {subjects === 1 && subject && <SingleProblem member={subject} title={incident.title} />}
      <NotificationSummary incident={incident} />
      <div className="flex flex-col gap-5 xl:flex-row xl:items-start">
        <div className="flex min-w-0 flex-1 flex-col gap-5 empty:hidden">
          {subjects > 1 && (
            <MemberTable
              members={members}
              total={subjects}
              title={incident.title}
              explained={explained?.key}
              onExplain={(key) => void setOf(key)}
            />
          )}
          {subjects > 1 && explained && explained.severity !== 'ok' && (
            <CheckActions member={explained} />
          )}
          {explained !== undefined && (
            <ValueChart key={`chart ${explained.key}`} member={explained} incident={incident} />
          )}
          {explained?.evidence !== undefined && (
            <Evidence evidence={explained.evidence} mayReadLogs={mayReadLogs} />
          )}
          {members.map(
            ({ key, monitor, isGone, isUnreachable }) =>
              monitor &&
              !isGone &&
              !isUnreachable && <MonitorContext key={key} name={monitor.name} />,
          )}
        </div>
        <div className="flex min-w-0 flex-1 flex-col gap-5">
          <LikelyCause incident={incident} member={subject} node={causeNode} />
          {node && subject && subject.severity !== 'ok' && (
            <PeerDifferences node={node} check={subject.check} />
          )}
          {explained !== undefined && !explained.isGone && (
            <Evaluation key={explained.key} member={explained} mayRun={mayAct} />
          )}
          <IncidentTimeline incident={incident} mayAct={mayAct} />
        </div>
      </div>
    </>
  );
}

interface EvaluationProps {
  readonly member: CheckMember;
  /** Whether the user may run checks. */
  readonly mayRun: boolean;
}

/** The items and expressions of one of the incident's checks, loaded when they are unfolded. */
function Evaluation({ member: { nodeId, check, item }, mayRun }: EvaluationProps): ReactElement {
  const [wasOpened, setOpened] = useState(false);
  const { data } = useQuery(
    useTRPC().checks.get.queryOptions({ nodeId, check }, { enabled: wasOpened }),
  );
  // Passive checks cannot be run.
  const canRun = data?.definitions.every(({ card }) => card.way !== 'passive') ?? false;
  return (
    <Disclosure
      summary="How the check was evaluated"
      onToggle={() => setOpened(true)}
      className="rounded-lg border border-line bg-surface px-4 py-1.5 open:pb-4"
    >
      {wasOpened && (
        <CheckDiagnosis nodeId={nodeId} check={check} item={item} mayRun={mayRun && canRun} />
      )}
    </Disclosure>
  );
}
