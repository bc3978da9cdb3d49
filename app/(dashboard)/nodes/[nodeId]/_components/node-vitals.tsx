'use client';

import type { ReactElement } from 'react';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
import { VitalMeter, VitalStates, VitalText } from '@/app/_components/vital-meter';
import { percentOrUnknown } from '@/app/(dashboard)/_components/fleet-view';
import type { NodeDetail } from '@/common/fleet/node';
import { useNode } from './use-node';

/** Current usage, each beside the button that edits its thresholds on this node. */
export function NodeVitals({ first }: { first: NodeDetail }): ReactElement {
  const { id, vitals, memberOf } = useNode(first).node;
  const pack = memberOf.includes('windows') ? 'windows' : 'linux';
  const cells = [
    { vital: 'cpu', label: 'CPU', check: 'cpu', percent: vitals.cpuPercent },
    { vital: 'memory', label: 'Memory', check: 'memory', percent: vitals.memoryPercent },
    { vital: 'disk', label: 'Disk', check: 'disks', percent: vitals.diskPercent },
  ] as const;
  return (
    <VitalStates>
      <dl className="grid grid-cols-3 gap-px overflow-hidden rounded-lg border border-line bg-line">
        {cells.map(({ vital, label, check, percent }) => (
          <div key={vital} className="bg-surface px-3 pt-2 pb-3 sm:px-4">
            <dt className="truncate text-small text-ink-3">
              {label} {vital === 'disk' && vitals.diskMount}
            </dt>
            <dd className="grid grid-cols-[minmax(0,1fr)_auto] items-center gap-y-1 [&>button]:-mr-2">
              <span className="text-title font-medium">
                <VitalText nodeId={id} vital={vital}>
                  {percentOrUnknown(percent)}
                </VitalText>
              </span>
              {memberOf.includes(pack) && (
                <EditThresholds
                  check={`${pack}.${check}`}
                  nodeId={id}
                  iconLabel={`${label} thresholds`}
                />
              )}
              <VitalMeter nodeId={id} vital={vital} percent={percent} className="col-span-2" />
            </dd>
          </div>
        ))}
      </dl>
    </VitalStates>
  );
}
