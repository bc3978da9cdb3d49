'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ChangeEvent, FormEvent } from 'react';
import { useState } from 'react';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { Segmented } from '@/app/_components/ui/segmented';
import { SelectField } from '@/app/_components/ui/select-field';
import { Status } from '@/app/_components/ui/status';
import { TextField } from '@/app/_components/ui/text-field';
import { formErrors } from '@/app/_lib/field-errors';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { slugOf } from '@/common/base/slug';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { AlertQuery } from './alert-query';
import type { CheckScope } from './check-scope';
import { CheckScopeFields, scopeInput, targetsOf } from './check-scope';
import { CurrentValues } from './current-values';
import { CPU_IDLE, chartMetrics, measureOf } from './metric-choice';
import type { MetricSelection } from './metric-fields';
import { MetricChoice } from './metric-fields';
import { parseThreshold, thresholdForm } from './threshold-text';

const KINDS = [
  { value: 'node', label: 'On each node' },
  { value: 'query', label: 'Fleet-wide query' },
] as const;

const DIRECTIONS = [
  { value: 'above', label: 'Above' },
  { value: 'below', label: 'Below' },
] as const;

const EMPTY = { summary: '', warning: '', critical: '', for: '5m' };

const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';

interface NewCheckFormProps {
  readonly metrics: readonly CatalogueMetric[];
  /** Series names of the chart that opened the form. */
  readonly fromChart: readonly string[];
  readonly labels: MetricSelection['labels'];
  /** The node of that chart, or empty. */
  readonly nodeId: string;
}

export function NewCheckForm({ metrics, fromChart, labels, nodeId }: NewCheckFormProps) {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const [suggested] = useState(() => chartMetrics(metrics, fromChart));
  const [kind, setKind] = useState<'node' | 'query'>('node');
  const [direction, setDirection] = useState<'above' | 'below'>('above');
  const [selection, setSelection] = useState<MetricSelection>({
    name: suggested[0]?.metric ?? '',
    labels,
  });
  const [typedQuery, setQuery] = useState<string>();
  const [skipsMissing, setSkipsMissing] = useState(true);
  const [scope, setScope] = useState<CheckScope>({
    kind: nodeId === '' ? 'all' : 'node',
    group: '',
    nodeId,
  });
  const [wantsUsage, setWantsUsage] = useState(true);
  const [isTried, setTried] = useState(false);
  const [texts, setTexts] = useState(EMPTY);
  const create = useMutation(
    trpc.packs.createCheck.mutationOptions({
      onSuccess: () => cache.invalidateQueries(trpc.checks.custom.pathFilter()),
    }),
  );
  const metric = metrics.find((one) => one.metric === selection.name);
  const measure = measureOf(metric, selection.labels, wantsUsage);
  const { selector, path, complement } = measure;
  const query = typedQuery ?? (selector && `avg(${selector})`);
  const previewed = {
    node: { query: selector, targets: targetsOf(scope), unit: measure.unit },
    // The unit of a typed query is unknown.
    query: {
      query,
      targets: '*',
      unit: typedQuery === undefined ? measure.unit : ('count' as const),
    },
  }[kind];
  const { targets, unit } = previewed;
  const limits = {
    direction,
    warning: parseThreshold(texts.warning, unit),
    critical: parseThreshold(texts.critical, unit),
  };
  const errors = formErrors(create.error, [...Object.keys(EMPTY), 'query', 'path', 'group']);
  const field = (name: keyof typeof EMPTY) => ({
    name,
    autoComplete: 'off',
    value: texts[name],
    error: errors.fields[name],
    onChange: ({ target }: ChangeEvent<HTMLInputElement>) =>
      setTexts({ ...texts, [name]: target.value }),
  });

  const threshold = (name: 'warning' | 'critical') => ({
    ...field(name),
    hint: `Enter ${thresholdForm(unit)}.`,
    ...(isTried && Number.isNaN(limits[name]) && { error: `Expected ${thresholdForm(unit)}.` }),
  });

  function submit(event: FormEvent): void {
    event.preventDefault();
    setTried(true);
    if ([limits.warning, limits.critical].some(Number.isNaN) || targets === '') return;
    const summary = texts.summary.trim() || measure.name || 'Query alert';
    const name = slugOf(summary).replace(/^(?![a-z])/, 'c');
    const common = { name, summary, ...limits, for: texts.for.trim() || '0s' };

    create.mutate(
      kind === 'query'
        ? { kind, ...common, query }
        : {
            kind,
            ...common,
            path,
            complement,
            ...scopeInput(scope),
            skipsMissing,
          },
    );
  }

  if (!useMayEdit()) return <EmptyState title="Creating checks requires the operator role" />;
  return (
    <div className="grid items-start gap-5 xl:grid-cols-2">
      <Card title="Metric threshold">
        <form
          onSubmit={submit}
          onChange={() => create.reset()}
          noValidate
          className="flex flex-col gap-4"
        >
          <div>
            <Segmented label="Evaluated" options={KINDS} value={kind} onChange={setKind} />
          </div>
          <MetricChoice
            metrics={metrics}
            suggested={suggested}
            selection={selection}
            error={errors.fields.path}
            onChange={(next) => {
              setSelection(next);
              setQuery(undefined);
            }}
          />
          {selection.name === CPU_IDLE && (
            <CheckField
              label="Total CPU usage"
              hint="Compares 100 % minus the idle time."
              checked={wantsUsage}
              onChange={setWantsUsage}
            />
          )}
          {kind === 'query' && (
            <AlertQuery
              value={query}
              error={errors.fields.query}
              onChange={(text) => {
                setQuery(text);
                create.reset();
              }}
            />
          )}
          <div className={COLUMNS}>
            <SelectField
              label="Alert when the value is"
              options={DIRECTIONS}
              value={direction}
              onChange={setDirection}
            />
            <TextField label="For at least" {...field('for')} />
            <TextField label="Warning" {...threshold('warning')} />
            <TextField label="Critical" {...threshold('critical')} />
            {kind === 'node' && (
              <CheckScopeFields
                scope={scope}
                isTried={isTried}
                error={errors.fields.group}
                onChange={setScope}
              />
            )}
          </div>
          <TextField label="Name" placeholder={measure.name} {...field('summary')} />
          {kind === 'node' && (
            <CheckField
              label="Skip nodes without this metric"
              hint="Otherwise the check is unknown on those nodes."
              checked={skipsMissing}
              onChange={setSkipsMissing}
            />
          )}
          <FormError>{errors.rest?.message}</FormError>
          <PendingNotice pending={create.data?.pending} />
          <div className="flex flex-wrap items-center gap-3">
            <Button
              type="submit"
              variant="primary"
              busy={create.isPending}
              disabled={create.isSuccess}
            >
              Create check
            </Button>
            <span role="status">
              {create.data?.pending === '' && (
                <Status kind="ok" word="Created. It runs within seconds." />
              )}
            </span>
          </div>
        </form>
      </Card>
      <CurrentValues {...previewed} {...limits} />
    </div>
  );
}
