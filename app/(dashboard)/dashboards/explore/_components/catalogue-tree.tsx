import { ChevronRight, Plus } from 'lucide-react';
import { useState } from 'react';
import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { patternOf } from './target-text';

interface CatalogueTreeProps {
  readonly metrics: readonly CatalogueMetric[];
  /** Search results are fully expanded. */
  readonly isSearch: boolean;
  readonly onAdd: (target: string) => void;
}

/** Tree of collectors, metrics and label values. */
export function CatalogueTree({ metrics, isSearch, onAdd }: CatalogueTreeProps) {
  const collectors = grouped(metrics, ({ metric }) => metric.split('.', 1)[0] ?? '');
  return (
    <ul>
      {[...collectors].map(([collector, members]) => (
        <li key={`${collector} ${isSearch}`}>
          <Branch name={collector} note={String(members.length)} isOpen={isSearch}>
            {members.map((metric) => (
              <Metric key={metric.metric} metric={metric} onAdd={onAdd} />
            ))}
          </Branch>
        </li>
      ))}
    </ul>
  );
}

interface BranchProps {
  readonly name: string;
  readonly note: string;
  readonly isOpen?: boolean;
  readonly children: React.ReactNode;
}

/** Collapsed branches are not rendered: there are hundreds of metrics and thousands of labels. */
function Branch({ name, note, isOpen = false, children }: BranchProps) {
  const [open, setOpen] = useState(isOpen);
  return (
    <>
      <button
        type="button"
        aria-expanded={open}
        onClick={() => setOpen(!open)}
        className="group flex h-7 w-full items-center gap-1.5 rounded-sm pr-2 text-left hover:bg-hover max-md:h-11"
      >
        <ChevronRight
          aria-hidden
          className="size-3.5 shrink-0 text-ink-3 transition-transform group-aria-expanded:rotate-90"
        />
        <span className="truncate">{name}</span>
        <span className="ml-auto text-small text-ink-3">{note}</span>
      </button>
      {open && <ul className="ml-[7px] border-l border-line pl-2.5">{children}</ul>}
    </>
  );
}

interface MetricProps {
  readonly metric: CatalogueMetric;
  readonly onAdd: (target: string) => void;
}

function Metric({ metric, onAdd }: MetricProps) {
  const labels = Object.entries(metric.labels).filter(([, values]) => values.length > 1);
  const [collector = ''] = metric.metric.split('.', 1);
  const name = metric.metric.slice(collector.length + 1) || metric.metric;
  return (
    <li>
      <AddButton
        label={name}
        title={`${metric.help} (${metric.unit}, ${formatPlural(metric.nodes, 'node')})`}
        onPress={() => onAdd(patternOf(metric))}
      />
      {labels.map(([label, values]) => (
        <Branch key={label} name={`by ${label}`} note={String(values.length)}>
          {values.map(({ value, word }) => (
            <li key={value}>
              <AddButton
                label={value}
                title={`${metric.metric} where ${label} is ${value}`}
                onPress={() => onAdd(patternOf(metric, { [label]: word }))}
              />
            </li>
          ))}
        </Branch>
      ))}
    </li>
  );
}

interface AddButtonProps {
  readonly label: string;
  readonly title: string;
  readonly onPress: () => void;
}

function AddButton({ label, title, onPress }: AddButtonProps) {
  return (
    <button
      type="button"
      title={title}
      onClick={onPress}
      className="group flex h-7 w-full items-center gap-2 rounded-sm px-1.5 text-left text-ink-2 hover:bg-hover hover:text-ink max-md:h-11"
    >
      <span className="min-w-0 truncate font-mono text-small">{label}</span>
      <Plus aria-hidden className="ml-auto size-3.5 shrink-0 opacity-0 group-hover:opacity-100" />
    </button>
  );
}
