import { ChartLine } from 'lucide-react';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import type { Catalogue } from '@/common/metrics/explore';
import { patternOf } from './target-text';

interface StartingPointsProps {
  /** Undefined while loading. */
  readonly catalogue: Catalogue | undefined;
  readonly onAdd: (target: string) => void;
}

/** Common metrics, suggested if available. */
const POINTS: readonly (readonly [metric: string, words: string])[] = [
  ['loadaverage.load1', 'Load'],
  ['memory.phys_used_pct', 'Memory usage'],
  ['diskusage.pct_used', 'Disk usage'],
  ['pressure.cpu.some.avg60', 'CPU pressure'],
  ['networktraffic.recv_bytes/s', 'Network received'],
];

/** Suggestions shown before any target is selected. */
export function StartingPoints({ catalogue, onAdd }: StartingPointsProps) {
  if (catalogue?.nodes === 0) {
    return (
      <EmptyState icon={ChartLine} title="No matching nodes">
        No nodes are in these groups. Remove some groups, or clear the field to select all nodes.
      </EmptyState>
    );
  }
  if (catalogue?.metrics.length === 0) {
    return (
      <EmptyState icon={ChartLine} title="No series">
        These nodes sent no samples in this time range. The first samples appear about ten seconds
        after an agent joins. Select “Include inactive series” to list older series.
      </EmptyState>
    );
  }
  const known = POINTS.flatMap(([name, words]) => {
    const metric = catalogue?.metrics.find((one) => one.metric === name);
    return metric === undefined ? [] : [{ words, target: patternOf(metric) }];
  });
  return (
    <EmptyState
      icon={ChartLine}
      title="Choose a metric"
      action={
        <div className="flex flex-wrap gap-2">
          {known.map(({ words, target }) => (
            <Button key={target} onClick={() => onAdd(target)}>
              {words}
            </Button>
          ))}
        </div>
      }
    >
      Select one from the list or start with a suggestion. Each node is drawn as one line.
    </EmptyState>
  );
}
