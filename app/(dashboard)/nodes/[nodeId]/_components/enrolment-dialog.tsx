'use client';
import { Dialog } from '@/app/_components/ui/dialog';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { formatExact } from '@/common/base/format';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { NodeDetail } from '@/common/fleet/node';
import { clockText, keyText } from './prepare-enrolment';

interface EnrolmentDialogProps {
  readonly node: NodeDetail;
  readonly onClose: () => void;
}

/** The node's identity and enrolment details. */
export function EnrolmentDialog({ node, onClose }: EnrolmentDialogProps) {
  const lines = [
    { name: 'Enrolled by', value: node.enrolledBy || 'the server at startup (local agent)' },
    { name: 'Node ID', value: node.id, isCode: true },
    { name: 'Last address', value: node.lastAddress || 'not seen yet', isCode: true },
    {
      name: 'Reports',
      value: node.through === null ? 'directly' : `through ${node.through.name}`,
    },
    { name: 'Machine ID', value: node.machineId || 'not reported', isCode: true },
    { name: 'Boot ID', value: node.bootId || 'not reported', isCode: true },
    { name: 'Zone', value: node.zone || DEFAULT_ZONE },
    { name: 'Key', value: keyText(node.keyRotation) },
    { name: 'Clock', value: clockText(node.clockSkewMs) },
  ];
  return (
    <Dialog title={`Enrolment details for ${node.name}`} onClose={onClose} className="sm:max-w-xl">
      <dl className="grid gap-x-6 gap-y-2 p-4 sm:grid-cols-[auto_minmax(0,1fr)]">
        <dt className="text-ink-3">Enrolled</dt>
        <dd>
          <RelativeTime atMs={node.enrolledMs} />
          <span className="text-small text-ink-3">, {formatExact(node.enrolledMs)}</span>
        </dd>
        {lines.map(({ name, value, isCode }) => (
          <div key={name} className="contents">
            <dt className="text-ink-3">{name}</dt>
            <dd className={isCode === true ? 'font-mono [overflow-wrap:anywhere]' : undefined}>
              {value}
            </dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
