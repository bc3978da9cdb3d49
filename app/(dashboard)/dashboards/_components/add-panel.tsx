'use client';

import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import type { FormEvent } from 'react';
import { useState } from 'react';
import { MetricField } from '@/app/_components/metric-field';
import { Button } from '@/app/_components/ui/button';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';
import type { ShownPanel } from '@/common/metrics/dashboard-view';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { patternOf } from '../explore/_components/target-text';

const KINDS = [
  { value: 'fleet', label: 'Lines, all nodes' },
  { value: 'average', label: 'Average of all nodes' },
  { value: 'line', label: 'Lines, one node' },
  { value: 'area', label: 'Stacked area, one node' },
  { value: 'number', label: 'Number, one node' },
  { value: 'bar', label: 'Bars, one node' },
] as const;

type Kind = (typeof KINDS)[number]['value'];

/** Keeps a chart of a large fleet readable. */
const LINES_MAX = 10;

/** The first clause of the metric's description with its collector, or else its name. */
function titleOf({ help, metric }: CatalogueMetric): string {
  const [clause] = help.split(/[.,;:](?: |$)/, 1);
  return (clause ? `${clause} (${metric.split('.', 1)[0]})` : metric).slice(0, 120);
}

function panelOf(metric: CatalogueMetric, kind: Kind, group: string): ShownPanel {
  const base = { title: titleOf(metric), help: '', unit: metric.unit };
  if (kind === 'average')
    return { ...base, group, targets: [`averageSeries(${patternOf(metric)})`] };
  if (kind !== 'fleet')
    return { ...base, kind, series: [{ metric: metric.metric, labels: {}, name: '' }] };
  const target =
    metric.series > LINES_MAX
      ? `highestAverage(${patternOf(metric)}, ${LINES_MAX})`
      : patternOf(metric);
  return { ...base, group, targets: [target] };
}

interface AddPanelProps {
  readonly group: string;
  readonly isFull: boolean;
  readonly onAdd: (panel: ShownPanel) => void;
}

export function AddPanel({ group, isFull, onAdd }: AddPanelProps) {
  const metrics = useQuery(useTRPC().metrics.catalogue.queryOptions({ group })).data?.metrics ?? [];
  const [name, setName] = useState('');
  const [kind, setKind] = useState<Kind>('fleet');
  const metric = metrics.find((one) => one.metric === name);

  function submit(event: FormEvent): void {
    event.preventDefault();
    if (metric === undefined) return;
    onAdd(panelOf(metric, kind, group));
    setName('');
  }

  return (
    <form onSubmit={submit} className="grid items-start gap-4 sm:grid-cols-[2fr_1fr_auto]">
      <MetricField
        metrics={metrics}
        value={name}
        onChange={setName}
        hint="Select a metric from the list. For a PromQL query, use “Add to a dashboard” in Explore."
        error={isFull ? 'This dashboard has the maximum number of panels.' : undefined}
      />
      <SelectField label="Show as" options={KINDS} value={kind} onChange={setKind} />
      <Button
        type="submit"
        icon={Plus}
        disabled={metric === undefined || isFull}
        className="sm:mt-6.5"
      >
        Add panel
      </Button>
    </form>
  );
}
