'use client';
import { useQuery } from '@tanstack/react-query';
import { ClipboardCheck } from 'lucide-react';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import { CodeLine } from '@/app/_components/ui/code-line';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Segmented } from '@/app/_components/ui/segmented';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import { formatPlural } from '@/common/base/format';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import type { FleetSwitchView } from '@/common/compliance/fleet-pause';
import { GroupScores } from './group-scores';
import { PauseButton } from './pause-button';
import { PauseNotice } from './pause-notice';
import { RuleMatrix } from './rule-matrix';
import { RuleTable } from './rule-table';
import { ScoreCard } from './score-card';

const REFRESH_MS = 30_000;
/** While nodes have yet to confirm the kill switch. */
const CONFIRMING_MS = 2_000;

const VIEWS = [
  { value: 'rules', label: 'Rules' },
  { value: 'matrix', label: 'Rules × nodes' },
  { value: 'pack', label: 'By pack' },
  { value: 'group', label: 'By group' },
  { value: 'zone', label: 'By zone' },
] as const;

const SAMPLE = `# packs/site/compliance/passwd.yaml
summary: Only root can modify accounts.
rule:
  file-rights: {file: /etc/passwd, owner: root, permissions: "0644"}`;

const views = VIEWS.map(({ value }) => value);

interface ComplianceViewProps {
  readonly first: ComplianceOverview;
  readonly firstSwitch: FleetSwitchView;
  readonly mayPause: boolean;
  readonly mayResume: boolean;
}

/** The compliance score and the rules that lower it. */
export function ComplianceView({ first, firstSwitch, mayPause, mayResume }: ComplianceViewProps) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const [view, setView] = useQueryState('view', parseAsStringLiteral(views).withDefault('rules'));
  const { data, error, refetch } = useQuery(
    trpc.compliance.overview.queryOptions(undefined, {
      initialData: first,
      staleTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  const killSwitch = useKillSwitch(firstSwitch, paused);
  useRuleUpdates(undefined, () => void Promise.all([refetch(), killSwitch.refetch()]));
  useCopyCall({
    title: 'Fleet compliance status',
    path: 'compliance.overview',
    type: 'query',
    onNode: 'opsbro compliance state',
  });
  return (
    <>
      <PageHeader
        title="Compliance"
        note={formatPlural(data.rows.length, 'rule')}
        actions={
          mayPause &&
          killSwitch.data.pause === null && <PauseButton onPaused={() => killSwitch.refetch()} />
        }
      />
      <PauseNotice
        view={killSwitch.data}
        mayResume={mayResume}
        onResumed={() => killSwitch.refetch()}
      />
      {error !== null && (
        <ErrorCard title="Failed to load the rules">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {data.rows.length === 0 ? (
        <NoRule />
      ) : (
        <>
          <ScoreCard counts={data.counts} days={data.days} />
          <div className="overflow-x-auto print:hidden">
            <Segmented
              label="Compliance view"
              options={VIEWS}
              value={view}
              onChange={(wanted) => void setView(wanted)}
            />
          </div>
          {view === 'rules' && <RuleTable rows={data.rows} files={data.files} />}
          {view === 'matrix' && <RuleMatrix />}
          {(view === 'pack' || view === 'group' || view === 'zone') && <GroupScores by={view} />}
        </>
      )}
    </>
  );
}

function useKillSwitch(first: FleetSwitchView, isHeld: boolean) {
  return useQuery(
    useTRPC().compliance.killSwitch.queryOptions(undefined, {
      initialData: first,
      staleTime: CONFIRMING_MS,
      refetchInterval: ({ state: { data = first } }) =>
        !isHeld && (data.confirmed < data.nodes ? CONFIRMING_MS : REFRESH_MS),
    }),
  );
}

function NoRule() {
  return (
    <EmptyState icon={ClipboardCheck} title="No applicable rules yet">
      <p>
        Rules define the desired state of a host. They only audit unless the host’s owner allows
        enforcement. Rules from packs appear here within a minute.
      </p>
      <CodeLine wrapped className="mt-3" text={SAMPLE} copyLabel="Copy example" />
    </EmptyState>
  );
}
