'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { ClipboardCheck, Plus } from 'lucide-react';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { SelectField } from '@/app/_components/ui/select-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useRuleUpdates } from '@/app/_lib/use-rule-updates';
import type { User } from '@/common/admin/user';
import { formatPlural } from '@/common/base/format';
import { type ComplianceOverview, RULE_STATUSES } from '@/common/compliance/compliance-view';
import type { FleetSwitchView } from '@/common/compliance/fleet-pause';
import { PastComplianceButton } from '../../history/_components/past-compliance-button';
import { ComplianceTabs } from './compliance-tabs';
import { ExportButton } from './export-button';
import { filterRules } from './filter-rules';
import { GroupScores } from './group-scores';
import { PauseButton } from './pause-button';
import { PauseNotice } from './pause-notice';
import { RuleFilters, useRuleFilter } from './rule-filters';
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

const VIEW = parseAsStringLiteral(VIEWS.map(({ value }) => value)).withDefault('rules');

interface ComplianceViewProps {
  readonly first: ComplianceOverview;
  /** The group that `first` is filtered by. */
  readonly firstGroup: string;
  readonly firstSwitch: FleetSwitchView;
  readonly user: Pick<User, 'role' | 'grants'>;
}

/** The compliance score and the rules that lower it. */
export function ComplianceView({ first, firstGroup, firstSwitch, user }: ComplianceViewProps) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const [view] = useQueryState('view', VIEW);
  const filter = useRuleFilter();
  const isByRule = view === 'rules' || view === 'matrix';
  const group = isByRule ? filter.group : '';
  const input = { rulesOnly: true, group };
  const { data, error, refetch } = useQuery(
    trpc.compliance.overview.queryOptions(input, {
      initialData: () => (group === firstGroup ? first : undefined),
      placeholderData: keepPreviousData,
      staleTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  const overview = data ?? first;
  const killSwitch = useKillSwitch(firstSwitch, paused);
  useRuleUpdates(undefined, () => void Promise.all([refetch(), killSwitch.refetch()]));
  useCopyCall({
    title: 'Fleet compliance status',
    path: 'compliance.overview',
    type: 'query',
    input,
    onNode: 'opsbro compliance state',
  });
  const mayEdit = user.role !== 'viewer';
  return (
    <>
      <PageHeader
        title="Compliance"
        note={formatPlural(overview.rows.length, 'rule')}
        actions={
          <>
            {mayEdit && killSwitch.data.pause === null && (
              <PauseButton onPaused={() => killSwitch.refetch()} />
            )}
            <span className="contents max-sm:hidden print:hidden">
              <PastComplianceButton label="Past date" />
            </span>
            <ExportButton group={group} />
            {mayEdit && (
              <ButtonLink
                href="/compliance/new"
                prefetch={false}
                variant="primary"
                icon={Plus}
                className="print:hidden"
              >
                New rule
              </ButtonLink>
            )}
          </>
        }
      />
      <ComplianceTabs isAdmin={user.role === 'admin'} />
      <PauseNotice
        view={killSwitch.data}
        mayResume={mayEdit && user.grants.includes('enforce')}
        onResumed={() => killSwitch.refetch()}
      />
      {error !== null && (
        <ErrorCard title="Failed to load the rules">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {overview.rows.length === 0 && group === '' ? (
        <NoRule />
      ) : (
        <>
          <ScoreCard counts={overview.counts} days={overview.days} group={group} />
          <Results overview={overview} />
        </>
      )}
    </>
  );
}

function Results({ overview }: { readonly overview: ComplianceOverview }) {
  const [view, setView] = useQueryState('view', VIEW);
  const isByRule = view === 'rules' || view === 'matrix';
  return (
    <>
      <div className="flex flex-wrap items-start justify-between gap-2 print:hidden">
        {isByRule && <RuleFilters />}
        <SelectField
          isInline
          label="Show"
          options={VIEWS}
          value={view}
          onChange={(wanted) => void setView(wanted)}
        />
      </div>
      {isByRule ? (
        <FilteredRules overview={overview} isMatrix={view === 'matrix'} />
      ) : (
        <GroupScores by={view} />
      )}
    </>
  );
}

interface FilteredRulesProps {
  readonly overview: ComplianceOverview;
  readonly isMatrix: boolean;
}

function FilteredRules({ overview, isMatrix }: FilteredRulesProps) {
  const filter = useRuleFilter();
  const { data: modes } = useQuery(useTRPC().packs.ruleModes.queryOptions());
  const rows = filterRules(overview, filter, modes);
  const applicable = rows.filter(({ counts }) =>
    RULE_STATUSES.some((status) => status !== 'not-eligible' && counts[status] > 0),
  );
  if ((isMatrix ? applicable : rows).length === 0)
    return <EmptyState title="No matching rules">Change or clear the filters.</EmptyState>;
  if (isMatrix) return <RuleMatrix rules={applicable} group={filter.group} />;
  const isFiltered = filter.q !== '' || filter.result !== 'all' || filter.mode !== 'all';
  return <RuleTable rows={rows} files={overview.files} isFiltered={isFiltered} />;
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
      Rules define the desired state of a host. They only audit unless the host’s owner allows
      enforcement. Rules from packs appear here within a minute.
    </EmptyState>
  );
}
