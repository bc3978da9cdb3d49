import { VitalMeter } from '@/app/_components/vital-meter';
import { formatBytes, formatPercent, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { NodeVitals } from '@/common/fleet/node';
import type { VitalState } from '@/common/monitoring/check-view';
import { diskText } from '../../_components/fleet-view';

interface VitalUseProps {
  readonly nodeId: string;
  readonly vitals: NodeVitals;
}

export function CpuUse({ nodeId, vitals: { cpuPercent, cpuCount } }: VitalUseProps) {
  const of = cpuCount === null ? '' : `of ${formatPlural(cpuCount, 'CPU')}`;
  return <Use nodeId={nodeId} vital="cpu" percent={cpuPercent} absolute={of} />;
}

export function MemoryUse({ nodeId, vitals: { memoryPercent, memoryTotalBytes } }: VitalUseProps) {
  return (
    <Use
      nodeId={nodeId}
      vital="memory"
      percent={memoryPercent}
      absolute={partOf(memoryPercent, memoryTotalBytes)}
    />
  );
}

export function DiskUse({ nodeId, vitals }: VitalUseProps) {
  const { diskPercent, diskMount, diskTotalBytes } = vitals;
  const size = diskTotalBytes === null ? '' : `${formatBytes(diskTotalBytes)} total`;
  const title = [diskMount ?? '', size].filter(Boolean).join(', ');
  return (
    <Use
      nodeId={nodeId}
      vital="disk"
      percent={diskPercent}
      absolute={diskText(vitals)}
      title={title || undefined}
    />
  );
}

interface UseProps {
  readonly nodeId: string;
  readonly vital: VitalState['vital'];
  readonly percent: number | null;
  readonly absolute: string;
  readonly title?: string | undefined;
}

/** Usage bar, percentage and, if the table has room, amount. Unknown values show a dash and an empty bar. */
function Use({ nodeId, vital, percent, absolute, title }: UseProps) {
  return (
    <div
      className="relative min-w-14"
      title={[absolute, title].filter(Boolean).join(', ') || undefined}
    >
      <div className="flex items-baseline gap-1.5 leading-4 whitespace-nowrap">
        {percent === null ? NOT_KNOWN : formatPercent(percent)}
        {percent !== null && (
          <span className="text-small text-ink-3 max-[105rem]:sr-only">{absolute}</span>
        )}
      </div>
      <VitalMeter nodeId={nodeId} vital={vital} percent={percent} className="mt-0.5 h-1" />
    </div>
  );
}

/** `6.2 of 15.6 GiB`. A shared unit appears once. */
function partOf(percent: number | null, totalBytes: number | null): string {
  if (percent === null || totalBytes === null) return '';
  const total = formatBytes(totalBytes);
  const [used = '', unit = ''] = formatBytes((totalBytes * percent) / 100).split(' ');
  return total.endsWith(` ${unit}`) ? `${used} of ${total}` : `${used} ${unit} of ${total}`;
}
