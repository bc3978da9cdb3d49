import type { ReactNode } from 'react';
import { Sparkline } from '@/app/_components/ui/sparkline';
import { VitalMeter, VitalText } from '@/app/_components/vital-meter';
import { cx } from '@/app/_lib/cx';
import {
  formatByteRate,
  formatBytes,
  formatLoad,
  formatPlural,
  NOT_KNOWN,
} from '@/common/base/format';
import type { NodeVitals } from '@/common/fleet/node';
import { diskText, percentOrUnknown } from './fleet-view';
import { latestOf, type VitalsHistory } from './vitals-history';

const NONE: readonly null[] = [];

interface NodePanelsProps {
  readonly nodeId: string;
  readonly vitals: NodeVitals;
  /** Undefined while loading. */
  readonly history: VitalsHistory | undefined;
  /** Whether the values are outdated because the node is stale. */
  readonly old: boolean;
}

/** Six key host metrics, each with a value and a sparkline. */
export function NodePanels({ nodeId, vitals, history, old }: NodePanelsProps) {
  return (
    <dl
      className={cx(
        'grid grid-cols-2 gap-px border-t border-line bg-line sm:grid-cols-3',
        old && 'text-ink-3 [&_svg]:grayscale',
      )}
    >
      <Panel
        label="CPU"
        value={
          <VitalText nodeId={nodeId} vital="cpu">
            {percentOrUnknown(vitals.cpuPercent)}
          </VitalText>
        }
        note={vitals.cpuCount !== null && formatPlural(vitals.cpuCount, 'CPU')}
      >
        <History label="CPU" values={history?.cpu} valueMax={100} />
      </Panel>
      <Panel
        label="Memory"
        value={
          <VitalText nodeId={nodeId} vital="memory">
            {percentOrUnknown(vitals.memoryPercent)}
          </VitalText>
        }
        note={vitals.memoryTotalBytes !== null && `of ${formatBytes(vitals.memoryTotalBytes)}`}
      >
        <History label="Memory" values={history?.memory} valueMax={100} />
      </Panel>
      <Panel
        label={vitals.diskMount === null ? 'Disk' : `Disk ${vitals.diskMount}`}
        value={
          <VitalText nodeId={nodeId} vital="disk">
            {percentOrUnknown(vitals.diskPercent)}
          </VitalText>
        }
        note={diskText(vitals)}
      >
        <div className="flex h-10 items-end">
          <VitalMeter nodeId={nodeId} vital="disk" percent={vitals.diskPercent} className="h-2" />
        </div>
      </Panel>
      <Panel label="Load" value={formatLoad(vitals.load1)} note="1 min">
        <History label="Load" values={history?.load} />
      </Panel>
      <Panel label="Received" value={rate(history?.received)}>
        <History label="Received" values={history?.received} />
      </Panel>
      <Panel label="Sent" value={rate(history?.sent)}>
        <History label="Sent" values={history?.sent} />
      </Panel>
    </dl>
  );
}

interface PanelProps {
  readonly label: string;
  readonly value: ReactNode;
  /** The total or the time window. */
  readonly note?: string | false;
  readonly children: ReactNode;
}

function Panel({ label, value, note, children }: PanelProps) {
  return (
    <div className="min-w-0 bg-surface px-4 pt-3 pb-3.5">
      <dt className="truncate text-small text-ink-3">{label}</dt>
      <dd>
        <p className="mb-2 flex items-baseline gap-1.5 whitespace-nowrap">
          <span className="text-title font-medium">{value}</span>
          {note !== false && <span className="truncate text-small text-ink-3">{note}</span>}
        </p>
        {children}
      </dd>
    </div>
  );
}

interface HistoryProps {
  readonly label: string;
  /** Undefined while loading. */
  readonly values: readonly (number | null)[] | undefined;
  readonly valueMax?: number;
}

function History({ label, values = NONE, ...rest }: HistoryProps) {
  return <Sparkline {...rest} values={values} label={`${label}, last few minutes`} />;
}

function rate(values: readonly (number | null)[] | undefined): string {
  const latest = values === undefined ? null : latestOf(values);
  return latest === null ? NOT_KNOWN : formatByteRate(latest);
}
