'use client';

import { useId } from 'react';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { TextField } from './ui/text-field';

interface MetricFieldProps {
  readonly metrics: readonly CatalogueMetric[];
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Shown until a metric is selected. */
  readonly hint?: string;
  readonly error?: string | undefined;
}

/** A metric's name, with suggestions from the catalogue. */
export function MetricField({
  metrics,
  value,
  onChange,
  hint = 'Select a metric from the list.',
  error,
}: MetricFieldProps) {
  const id = useId();
  const help = metrics.find(({ metric }) => metric === value)?.help;
  return (
    <div className="min-w-0">
      <TextField
        label="Metric"
        name="metric"
        list={id}
        autoComplete="off"
        spellCheck={false}
        placeholder="Type to search: memory, disk, load"
        hint={help || hint}
        error={error}
        value={value}
        onChange={({ target }) => onChange(target.value)}
      />
      <datalist id={id}>
        {metrics.map((one) => (
          <option key={one.metric} value={one.metric}>
            {one.help}
          </option>
        ))}
      </datalist>
    </div>
  );
}
