'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ChangeEvent, FormEvent } from 'react';
import { useState } from 'react';
import { MetricField } from '@/app/_components/metric-field';
import { PendingNotice } from '@/app/_components/pending-notice';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckField } from '@/app/_components/ui/check-field';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { Segmented } from '@/app/_components/ui/segmented';
import { SelectField } from '@/app/_components/ui/select-field';
import { Status } from '@/app/_components/ui/status';
import { TextArea } from '@/app/_components/ui/text-area';
import { TextField } from '@/app/_components/ui/text-field';
import { formErrors } from '@/app/_lib/field-errors';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { slugOf } from '@/common/base/slug';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { CurrentValues } from './current-values';
import { chartMetrics, collectorPath, selectorOf } from './metric-choice';

const KINDS = [
  { value: 'node', label: 'On each node' },
  { value: 'query', label: 'Fleet-wide query' },
] as const;

const DIRECTIONS = [
  { value: 'above', label: 'Above' },
  { value: 'below', label: 'Below' },
] as const;

const EMPTY = { summary: '', warning: '', critical: '', for: '5m', group: '' };
const COLUMNS = 'grid items-start gap-4 sm:grid-cols-2';

interface NewCheckFormProps {
  readonly metrics: readonly CatalogueMetric[];
  /** Series names of the chart that opened the form. */
  readonly fromChart: readonly string[];
  readonly labels: MetricSelection['labels'];
}

const numberOf = (text: string): number | null =>
  text.trim() === '' ? null : Number(text.replace(',', '.'));

export function NewCheckForm({ metrics, fromChart, labels }: NewCheckFormProps) {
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
  const [texts, setTexts] = useState(EMPTY);
  const create = useMutation(
    trpc.packs.createCheck.mutationOptions({
      onSuccess: () => cache.invalidateQueries(trpc.checks.custom.pathFilter()),
    }),
  );
  const metric = metrics.find((one) => one.metric === selection.name);
  const selector = metric === undefined ? '' : selectorOf(metric, selection.labels);
  const query = typedQuery ?? (selector && `avg(${selector})`);
  const limits = {
    direction,
    warning: numberOf(texts.warning),
    critical: numberOf(texts.critical),
  };
  const errors = formErrors(create.error, [...Object.keys(EMPTY), 'query', 'path']);
  const field = (name: keyof typeof EMPTY) => ({
    name,
    autoComplete: 'off',
    value: texts[name],
    error: errors.fields[name],
    onChange: ({ target }: ChangeEvent<HTMLInputElement>) =>
      setTexts({ ...texts, [name]: target.value }),
  });

  function submit(event: FormEvent): void {
    event.preventDefault();
    const summary = texts.summary.trim() || selection.name || 'Query alert';
    const name = slugOf(summary).replace(/^(?![a-z])/, 'c');
    const common = { name, summary, ...limits, for: texts.for.trim() || '0s' };
    const path = metric === undefined ? [] : collectorPath(metric, selection.labels);
    create.mutate(
      kind === 'query'
        ? { kind, ...common, query }
        : { kind, ...common, path, group: texts.group, skipsMissing },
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
            {...{ metrics, suggested, selection }}
            error={errors.fields.path}
            onChange={(next) => {
              setSelection(next);
              setQuery(undefined);
            }}
          />
          {kind === 'query' && (
            <TextArea
              label="PromQL query"
              name="query"
              rows={2}
              spellCheck={false}
              className="font-mono"
              hint="The server evaluates it every 15 seconds. Each resulting series can alert."
              error={errors.fields.query}
              value={query}
              onChange={({ target }) => setQuery(target.value)}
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
            <TextField label="Warning" inputMode="decimal" {...field('warning')} />
            <TextField label="Critical" inputMode="decimal" {...field('critical')} />
            <TextField label="Name" placeholder={selection.name} {...field('summary')} />
            {kind === 'node' && (
              <TextField label="Group" placeholder="All nodes" {...field('group')} />
            )}
          </div>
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
      <CurrentValues query={kind === 'query' ? query : selector} {...limits} />
    </div>
  );
}

interface MetricSelection {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface MetricChoiceProps {
  readonly metrics: readonly CatalogueMetric[];
  readonly suggested: readonly CatalogueMetric[];
  readonly selection: MetricSelection;
  readonly error: string | undefined;
  readonly onChange: (selection: MetricSelection) => void;
}

function MetricChoice({
  metrics,
  suggested,
  selection: { name, labels },
  error,
  onChange,
}: MetricChoiceProps) {
  const known = Object.entries(metrics.find(({ metric }) => metric === name)?.labels ?? {});
  return (
    <>
      <MetricField
        metrics={metrics}
        value={name}
        error={error}
        onChange={(next) => onChange({ name: next, labels: {} })}
      />
      {suggested.length > 1 && (
        <ChipSet label="Metrics of the chart">
          {suggested.map(({ metric, labels: available }) => (
            <Chip
              key={metric}
              pressed={metric === name}
              onPress={() =>
                onChange({
                  name: metric,
                  labels: Object.keys(labels).every((label) => label in available) ? labels : {},
                })
              }
            >
              {metric}
            </Chip>
          ))}
        </ChipSet>
      )}
      {known.map(([label, values]) => (
        <SelectField
          key={label}
          label={`Limit to ${label}`}
          value={labels[label] ?? ''}
          options={[
            { value: '', label: 'Any' },
            ...values.map(({ value }) => ({ value, label: value })),
          ]}
          onChange={(value) => onChange({ name, labels: { ...labels, [label]: value } })}
        />
      ))}
    </>
  );
}
