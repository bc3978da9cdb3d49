'use client';

import { useId, useState } from 'react';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { findMetrics } from './find-metrics';
import { SuggestionList, stepped } from './ui/suggestion-list';
import { TextField } from './ui/text-field';

interface MetricFieldProps {
  readonly metrics: readonly CatalogueMetric[];
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Shown until a metric is selected. */
  readonly hint?: string;
  readonly error?: string | undefined;
}

const OFFERED_MAX = 50;

/** A metric's name, found by its name, description or labels. */
export function MetricField({
  metrics,
  value,
  onChange,
  hint = 'Select a metric from the list.',
  error,
}: MetricFieldProps) {
  const id = useId();
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<number>();
  const selected = metrics.find(({ metric }) => metric === value);
  const found = findMetrics(metrics, value);
  const offers = isOpen ? found.slice(0, OFFERED_MAX) : [];
  const isUnmatched = metrics.length > 0 && found.length === 0;

  function accept(index: number): void {
    onChange(offers[index]?.metric ?? value);
    setOpen(false);
  }

  const keys: Partial<Record<string, () => void>> = {
    ArrowDown: () => setChosen(stepped(chosen, offers.length, 1)),
    ArrowUp: () => setChosen(stepped(chosen, offers.length, -1)),
    Enter: () => accept(chosen ?? 0),
    Escape: () => setOpen(false),
  };

  return (
    <div className="relative min-w-0">
      <TextField
        label="Metric"
        name="metric"
        role="combobox"
        aria-expanded={offers.length > 0}
        aria-controls={id}
        aria-autocomplete="list"
        aria-activedescendant={offers[chosen ?? -1] && `${id}-${chosen}`}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
        placeholder="Search by name or description"
        hint={isUnmatched ? 'No reported metric matches.' : selected?.help || hint}
        error={error}
        value={value}
        onClick={() => setOpen(true)}
        onBlurCapture={() => setOpen(false)}
        onChange={({ target }) => {
          onChange(target.value);
          setChosen(undefined);
          setOpen(!metrics.some(({ metric }) => metric === target.value));
        }}
        onKeyDown={(event) => {
          if (event.key === 'ArrowDown') setOpen(true);
          const act = offers.length > 0 ? keys[event.key] : undefined;
          if (act === undefined) return;
          event.preventDefault();
          act();
        }}
      />
      <SuggestionList
        id={id}
        label="Suggestions"
        offers={offers.map(({ metric, help }) => ({
          key: metric,
          label: metric,
          description: help,
        }))}
        chosen={chosen}
        onAccept={accept}
      />
    </div>
  );
}
