'use client';

import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { CheckStatus } from '@/app/_components/ui/check-status';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { QueryField } from '@/app/_components/ui/query-field';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { ruleAlertsText } from '@/app/(dashboard)/checks/new/_components/check-preview';
import { metricRuleState } from '@/common/alerting/metric-rule-state';
import { byHealth } from '@/common/base/health';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';

const REFRESH_MS = 10_000;

/** The deployed alerting and recording rules, failing ones first. */
export function MetricRules({ first }: { first: readonly RuleGroupStatus[] }): ReactElement {
  const [filter, setFilter] = useQueryState('q', { defaultValue: '' });
  const paused = usePausedAtMs() !== null;
  const { data, error } = useQuery(
    useTRPC().metrics.rules.queryOptions(undefined, {
      initialData: [...first],
      gcTime: 0,
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  const rows = data
    .flatMap(({ file, name, rules }) =>
      rules.map((rule, at) => ({
        ...rule,
        file,
        key: `${file} ${name} ${at}`,
        state: metricRuleState(rule),
        handling: rule.handling ?? null,
      })),
    )
    .filter(({ name, query }) =>
      `${name} ${query}`.toLowerCase().includes(filter.trim().toLowerCase()),
    )
    .sort(byHealth);
  return (
    <>
      <PageHeader
        title="Metric rules"
        trail={[{ href: '/checks', label: 'Checks' }]}
        note="PromQL queries that the server evaluates across the fleet."
      />
      <QueryField
        label="Filter metric rules"
        placeholder="Name or query"
        value={filter}
        onChange={(next) => void setFilter(next)}
      />
      <FormError>{error?.message}</FormError>
      <div className="rounded-lg border border-line bg-surface">
        {rows.length === 0 ? (
          <EmptyState
            title={data.length === 0 ? 'No metric rules' : 'No matching metric rules'}
            action={<ButtonLink href="/checks/new">New check</ButtonLink>}
          >
            Create one with a fleet-wide query, or deploy a Prometheus rule file in a pack.
          </EmptyState>
        ) : (
          <Table
            caption="Metric rules"
            className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
          >
            <TableHead columns={['State', 'Rule', 'Result', 'File']} />
            <tbody>
              {rows.map(
                ({ key, state, name, query, type, alerts, series, lastError, file, ...rule }) => (
                  <tr key={key}>
                    <Td>
                      <CheckStatus state={state} handling={rule.handling} />
                    </Td>
                    <RowTh className="[overflow-wrap:anywhere]">
                      <p className="font-medium">{name}</p>
                      <code className="text-small text-ink-2">{query}</code>
                      <p className="text-critical">{lastError}</p>
                    </RowTh>
                    <Td label="Result" className="whitespace-nowrap">
                      {type === 'recording' ? (
                        `${series} series`
                      ) : (
                        <Link
                          href={`/alerts?q=${encodeURIComponent(name)}`}
                          prefetch={false}
                          className="text-accent hover:underline"
                        >
                          {ruleAlertsText(alerts)}
                        </Link>
                      )}
                    </Td>
                    <Td label="File" className="text-ink-2">
                      {file}
                    </Td>
                  </tr>
                ),
              )}
            </tbody>
          </Table>
        )}
      </div>
    </>
  );
}
