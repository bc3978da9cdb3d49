'use client';
import { useMutation } from '@tanstack/react-query';
import { Pencil, Settings, Trash2 } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { NodeOwner } from '@/app/_components/node-owner';
import { Button, IconButton } from '@/app/_components/ui/button';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RemoveDialog } from '@/app/_components/ui/remove-dialog';
import { useTRPC } from '@/app/_lib/trpc';
import { LazyDeviceDialog } from '@/app/(dashboard)/_components/devices/add-device-button';
import { formatSeconds, NOT_KNOWN } from '@/common/base/format';
import type { NodeDetail } from '@/common/fleet/node';
import { groupsInOrder } from '@/common/fleet/node';
import type { DeviceDetail } from '@/common/monitoring/devices/device';
import { GroupLinks } from './group-links';
import { Fact } from './node-facts';
import { useDevice } from './use-device';
import { useNode } from './use-node';

const EditDialog = dynamic(() => import('./edit-dialog').then((module) => module.EditDialog), {
  ssr: false,
});

interface DeviceHeaderProps {
  readonly firstNode: NodeDetail;
  readonly first: DeviceDetail;
  readonly mayEdit: boolean;
  /** Whether the user may change its SNMP settings and remove it. */
  readonly mayManage: boolean;
}

/** An SNMP device's name, status and details. */
export function DeviceHeader({
  firstNode,
  first,
  mayEdit,
  mayManage,
}: DeviceHeaderProps): ReactElement {
  const { node } = useNode(firstNode);
  const device = useDevice(first);
  const [open, setOpen] = useState<'edit' | 'settings' | 'remove'>();
  const close = () => setOpen(undefined);
  return (
    <div className="flex flex-col gap-4">
      <PageHeader
        title={node.name}
        trail={[{ href: '/nodes', label: 'Nodes' }]}
        note={
          <div className="mt-1 flex flex-wrap items-center gap-x-2 gap-y-1.5">
            <NodeHealth withStatus node={node} />
            <MaintenanceMark maintenance={node.maintenance} />
            {node.lastReportMs !== null && (
              <span className="text-ink-3">
                last read <RelativeTime atMs={node.lastReportMs} />
              </span>
            )}
            <GroupLinks groups={groupsInOrder(node)} />
          </div>
        }
        actions={
          <>
            {mayEdit && (
              <Button icon={Pencil} onClick={() => setOpen('edit')}>
                Edit
              </Button>
            )}
            {mayManage && (
              <>
                <Button icon={Settings} onClick={() => setOpen('settings')}>
                  SNMP settings
                </Button>
                <IconButton label="Remove device" icon={Trash2} onClick={() => setOpen('remove')} />
              </>
            )}
          </>
        }
      />
      <NodeOwner nodeId={node.id} />
      <PollProblems device={device} />
      <DeviceFacts device={device} uptimeSeconds={node.vitals.uptimeSeconds} />
      {open === 'edit' && <EditDialog node={node} onClose={close} />}
      {open === 'settings' && <LazyDeviceDialog device={device} onClose={close} />}
      {open === 'remove' && <RemoveDevice device={device} onClose={close} />}
    </div>
  );
}

function PollProblems({ device }: { readonly device: DeviceDetail }): ReactElement | null {
  const { error, failures } = device;
  const idsOf = (text: string) => failures.filter((one) => one.error === text).map(({ id }) => id);
  const problems =
    error === ''
      ? [...new Set(failures.map((one) => one.error))].map(
          (text) => `Cannot read ${idsOf(text).join(', ')} completely. ${text}`,
        )
      : [`The last poll failed. ${error}`];
  if (problems.length === 0) return null;
  return (
    <div
      role="status"
      className="rounded-md border border-line bg-stale-tint px-3 py-2 text-stale [overflow-wrap:anywhere]"
    >
      {problems.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </div>
  );
}

function DeviceFacts(props: { device: DeviceDetail; uptimeSeconds: number | null }): ReactElement {
  const { address, version, intervalSeconds, polledBy, system } = props.device;
  const { uptimeSeconds } = props;
  return (
    <dl className="grid grid-cols-2 gap-x-6 gap-y-3 rounded-lg border border-line bg-surface px-4 py-3 sm:grid-cols-3 lg:flex lg:flex-wrap lg:gap-x-8">
      <Fact name="Address">
        <span className="font-mono text-small">{address}</span>
      </Fact>
      <Fact name="Polling">
        SNMPv{version} every {intervalSeconds} s
      </Fact>
      <Fact name="Polled by">{polledBy || NOT_KNOWN}</Fact>
      <Fact name="Uptime">{uptimeSeconds === null ? NOT_KNOWN : formatSeconds(uptimeSeconds)}</Fact>
      {system?.location && <Fact name="Location">{system.location}</Fact>}
      <Fact name="System">
        <span className="line-clamp-2" title={system?.description}>
          {system?.description || NOT_KNOWN}
        </span>
      </Fact>
    </dl>
  );
}

function RemoveDevice({
  device,
  onClose,
}: {
  device: DeviceDetail;
  onClose: () => void;
}): ReactElement {
  const router = useRouter();
  const removal = useMutation(
    useTRPC().devices.remove.mutationOptions({ onSuccess: () => router.push('/nodes') }),
  );
  return (
    <RemoveDialog
      name={device.name}
      does="Remove device and history"
      removal={removal}
      onConfirm={() => removal.mutate({ nodeId: device.nodeId })}
      onClose={onClose}
    >
      <p>This deletes its credentials, metrics and history. The device itself is not changed.</p>
    </RemoveDialog>
  );
}
