'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Activity, ListPlus, Plus } from 'lucide-react';
import { parseAsStringLiteral, useQueryState, useQueryStates } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Chip } from '@/app/_components/ui/chip';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Pagination } from '@/app/_components/ui/pagination';
import { QueryField } from '@/app/_components/ui/query-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { HANDLING_WORDS } from '@/common/base/health';
import type { MonitorQuery } from '@/common/monitoring/monitor-input';
import {
  MONITOR_LABELS,
  MONITORS_PER_PAGE,
  type MonitorPage,
} from '@/common/monitoring/monitor-view';
import { MONITOR_TYPES } from '@/common/monitoring/probe-types';
import { CheckTabs } from '../../checks/_components/check-tabs';
import { ReportLinks } from '../../status-page/_components/report-links';
import { ImportDialog } from './import-dialog';
import { SelectionActions } from './monitor-actions';
import { MonitorDialog } from './monitor-dialog';
import { MONITOR_PARAMS, MONITOR_URL_KEYS } from './monitor-params';
import { MonitorTable } from './monitor-table';
import { usePolling } from './use-polling';

type ListQuery = Omit<MonitorQuery, 'status'>;

const WORDS: Partial<Record<string, string>> = HANDLING_WORDS;
const ADD = parseAsStringLiteral([...MONITOR_TYPES.map(({ value }) => value), 'many']);

export function MonitorList({ first }: { readonly first: MonitorPage }): ReactElement {
  const mayEdit = useMayEdit();
  const [query, setQuery] = useQueryStates(MONITOR_PARAMS, MONITOR_URL_KEYS);
  const [add, setAdd] = useQueryState('add', ADD);
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set());
  const { data = first, error } = useQuery(
    useTRPC().monitors.page.queryOptions(query, {
      ...usePolling(),
      placeholderData: keepPreviousData,
    }),
  );
  useCopyCall({ title: 'Monitors', path: 'monitors.page', type: 'query', input: query });
  const close = (): void => void setAdd(null);
  const filter = (change: Partial<ListQuery>): void => void setQuery({ page: 0, ...change });
  const selected = data.names.filter((name) => ticked.has(name));
  const hasNone = data.names.length === 0 && [query.query, query.tag, query.label].join('') === '';
  // On phones they follow the list, which leaves the first screen to the monitors.
  const secondaryActions = (
    <>
      <ReportLinks />
      {mayEdit && (
        <Button icon={ListPlus} onClick={() => void setAdd('many')}>
          Import
        </Button>
      )}
    </>
  );
  return (
    <>
      <PageHeader
        title="Monitors"
        note={
          <span className="max-sm:hidden">
            Websites, ports, certificates, DNS, ping and cron jobs.
          </span>
        }
        actions={
          <>
            <div className="contents max-sm:hidden">{secondaryActions}</div>
            {mayEdit && (
              <Button variant="primary" icon={Plus} onClick={() => void setAdd('http')}>
                Add monitor
              </Button>
            )}
          </>
        }
      />
      <CheckTabs />
      {error !== null && (
        <ErrorCard title="Failed to refresh the monitors">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {!hasNone && <Filters page={data} query={query} onChange={filter} />}
      <div className="rounded-lg border border-line bg-surface">
        {data.rows.length === 0 ? (
          <NoMonitors hasNone={hasNone} />
        ) : (
          <MonitorTable
            page={data}
            selected={selected}
            onSelect={(names) => setTicked(new Set(names))}
            onTag={(tag) => filter({ tag })}
          />
        )}
      </div>
      <Pagination
        index={query.page}
        pages={Math.ceil(data.names.length / MONITORS_PER_PAGE)}
        onPage={(page) => filter({ page })}
      />
      <div className="flex flex-wrap gap-2 sm:hidden">{secondaryActions}</div>
      {selected.length > 0 && (
        <SelectionActions names={selected} onClear={() => setTicked(new Set())} />
      )}
      {mayEdit &&
        add !== null &&
        (add === 'many' ? (
          <ImportDialog onClose={close} />
        ) : (
          <MonitorDialog type={add} onClose={close} />
        ))}
    </>
  );
}

function NoMonitors({ hasNone }: { hasNone: boolean }): ReactElement {
  if (!hasNone) return <EmptyState title="No monitors match the filter" />;
  return (
    <EmptyState icon={Activity} title="No monitors yet">
      A monitor tests a URL, port, certificate, domain or host from your nodes, or waits for a cron
      job to report. It alerts when the target is down.
    </EmptyState>
  );
}

interface FiltersProps {
  readonly page: MonitorPage;
  readonly query: ListQuery;
  readonly onChange: (change: Partial<ListQuery>) => void;
}

function Filters({ page: { labels, tags }, query, onChange }: FiltersProps): ReactElement {
  const options = [...new Set(['', ...tags, query.tag])].map((value) => ({
    value,
    label: value || 'All',
  }));
  return (
    <FilterBar
      isActive={query.label !== null || query.tag !== ''}
      query={
        <QueryField
          label="Filter monitors"
          placeholder="Name, target or tag"
          value={query.query}
          onChange={(text) => onChange({ query: text })}
        />
      }
    >
      {MONITOR_LABELS.filter((label) => label in labels || label === query.label).map((label) => (
        <Chip
          key={label}
          pressed={label === query.label}
          onPress={() => onChange({ label: label === query.label ? null : label })}
        >
          <span className="first-letter:uppercase">{WORDS[label] ?? label}</span>{' '}
          <span className="text-ink-3 tabular-nums">{labels[label] ?? 0}</span>
        </Chip>
      ))}
      {options.length > 1 && (
        <SelectField
          isInline
          label="Tag"
          options={options}
          value={query.tag}
          onChange={(tag) => onChange({ tag })}
        />
      )}
    </FilterBar>
  );
}
