import { MetricField } from '@/app/_components/metric-field';
import { Chip } from '@/app/_components/ui/chip';
import { ChipSet } from '@/app/_components/ui/chip-set';
import { SelectField } from '@/app/_components/ui/select-field';
import type { CatalogueMetric } from '@/common/metrics/explore';

export interface MetricSelection {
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

export function MetricChoice({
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
