'use client';
import { useQuery } from '@tanstack/react-query';
import { parseAsString, useQueryState } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { ValueChart } from '@/app/_components/chart/value-chart';
import { CheckActions } from '@/app/_components/check-actions';
import { CheckEvaluation } from '@/app/_components/check-why';
import { NodeOwner } from '@/app/_components/node-owner';
import { ConfigureCheck } from '@/app/_components/thresholds/edit-thresholds';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { IncidentDetail, IncidentMember } from '@/common/alerting/incident';
import { MonitorContext } from '../../../monitors/_components/monitor-context';
import { Evidence } from './evidence';
import { IncidentHeader } from './incident-header';
import { IncidentTimeline } from './incident-timeline';
import { LikelyCause } from './likely-cause';
import { MemberTable } from './member-table';
import { NotificationSummary } from './notification-summary';
import { PeerDifferences } from './peer-differences';
import { beyondTitle, checkOf, explainedMember, isCheck, nodeOf } from './prepare-incident';
import { ProblemSubject } from './problem-subject';
import { timeAround } from './time-around';

/** A unit can stop without a change to the alert. */
const REFRESH_MS = 15_000;
const COLUMN = 'flex min-w-0 flex-1 flex-col gap-5 empty:hidden';

interface IncidentViewProps {
  readonly first: IncidentDetail;
  readonly mayAct: boolean;
  readonly mayReadLogs: boolean;
}

function useIncident(first: IncidentDetail) {
  const input = { id: first.id };
  const refetchInterval = usePausedAtMs() === null && REFRESH_MS;
  const { data, error, refetch } = useQuery(
    useTRPC().alerts.one.queryOptions(input, { initialData: first, gcTime: 0, refetchInterval }),
  );
  const refresh = (): void => void refetch();
  useAlertUpdates(refresh);
  useCopyCall({ title: 'This alert', path: 'alerts.one', type: 'query', input });
  return { incident: data, error, refresh };
}

/** The likely cause, its fix and the value's chart; then the evidence and who was notified. */
export function IncidentView({ first, mayAct, mayReadLogs }: IncidentViewProps): ReactElement {
  const { incident, error, refresh } = useIncident(first);
  const [of, setOf] = useQueryState(
    'of',
    parseAsString.withOptions({ history: 'push', scroll: true }),
  );
  const { members, subjects } = incident;
  const explained = explainedMember(members, of);
  const [time, setTime] = useState(() => timeAround(first, shownNowMs()));
  const subject = explained ?? members[0];
  const node = nodeOf(subject);
  const monitors = members.flatMap(({ monitor, isGone, isUnreachable }) =>
    monitor && !isGone && !isUnreachable ? monitor.name : [],
  );
  // A rule can report its drift after the alert has opened.
  const causeNode = incident.targetNode ?? node;
  useRuleUpdates(causeNode === undefined ? [] : [causeNode.id], refresh);
  return (
    <>
      <IncidentHeader incident={incident} mayAct={mayAct} />
      {error !== null && (
        <ErrorCard title="Failed to refresh the alert">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {subject && <Problem member={subject} title={incident.title} />}
      {causeNode && <NodeOwner nodeId={causeNode.id} />}
      <div className="flex flex-col gap-5 xl:flex-row xl:items-start">
        <div className={COLUMN}>
          <LikelyCause incident={incident} member={subject} node={causeNode} />
          {node && subject?.severity !== 'ok' && (
            <PeerDifferences node={node} check={subject?.check ?? null} />
          )}
        </div>
        <div className={COLUMN}>
          {explained && (
            <ValueChart
              key={explained.key}
              {...checkOf(explained)}
              nodeName={explained.nodeName}
              time={time}
              onTime={setTime}
            />
          )}
          {monitors.map((name) => (
            <MonitorContext key={name} name={name} />
          ))}
        </div>
      </div>
      {subjects > 1 && (
        <MemberTable
          members={members}
          total={subjects}
          title={incident.title}
          explained={explained?.key}
          onExplain={(key) => void setOf(key)}
        />
      )}
      {explained?.evidence && <Evidence evidence={explained.evidence} mayReadLogs={mayReadLogs} />}
      {explained && !explained.isGone && (
        <div className="rounded-lg border border-line bg-surface px-4 py-1.5">
          <CheckEvaluation key={explained.key} {...checkOf(explained)} />
        </div>
      )}
      <NotificationSummary incident={incident} />
      <IncidentTimeline incident={incident} mayAct={mayAct} />
    </>
  );
}

/** What the title does not say about the selected problem, and where to act. */
function Problem({ member, title }: { member: IncidentMember; title: string }): ReactElement {
  return (
    <div className="flex flex-wrap items-center gap-x-4 gap-y-2 [overflow-wrap:anywhere]">
      <div className="min-w-0 flex-1 basis-64">
        <p className="whitespace-pre-line">{beyondTitle(member.text, title)}</p>
        <p className="text-ink-2 [&_a]:font-normal [&_a]:text-accent">
          <ProblemSubject member={member} />
          {member.isFlapping && ' · flapping'}
        </p>
      </div>
      {isCheck(member) && member.severity !== 'ok' && (
        <CheckActions {...checkOf(member)}>
          <ConfigureCheck check={member.check} nodeId={member.nodeId} mount={member.item} />
        </CheckActions>
      )}
    </div>
  );
}
