'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { Segmented } from '@/app/_components/ui/segmented';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatNumber, NOT_KNOWN } from '@/common/base/format';
import type { DeviceDetail, PortView } from '@/common/monitoring/devices/device';
import { formatBitRate, formatPortSpeed } from '@/common/monitoring/devices/port-format';
import { useDevice } from './use-device';

const FILTERS = [
  { value: 'all', label: 'All' },
  { value: 'up', label: 'Up' },
  { value: 'watched', label: 'Watched' },
] as const;

const filterParam = parseAsStringLiteral(FILTERS.map(({ value }) => value)).withDefault('all');

/** The kind applies to a watched port. */
const STATUSES: Readonly<Record<PortView['status'], { kind: StatusKind; word: string }>> = {
  up: { kind: 'ok', word: 'Up' },
  down: { kind: 'critical', word: 'Down' },
  missing: { kind: 'critical', word: 'Missing' },
  disabled: { kind: 'warning', word: 'Disabled' },
  dormant: { kind: 'warning', word: 'Dormant' },
  unknown: { kind: 'unknown', word: 'Unknown' },
};

/** The ports of a device, each with the box that turns its alerts on. */
export function PortTable({ first }: { readonly first: DeviceDetail }): ReactElement {
  const { ports, state, system, nodeId } = useDevice(first);
  const [filter, setFilter] = useQueryState('ports', filterParam);
  const up = ports.filter(({ status }) => status === 'up');
  const watched = ports.filter(({ isWatched }) => isWatched);
  const shown = { all: ports, up, watched }[filter];
  if (ports.length === 0)
    return (
      <Card flush title="Ports">
        <EmptyState title={system === null ? 'Waiting for the first successful poll' : 'No ports'}>
          {system !== null && 'The device lists no interfaces in IF-MIB.'}
        </EmptyState>
      </Card>
    );
  const isOld = state !== 'live';
  return (
    <Card
      flush
      title="Ports"
      note={isOld ? 'outdated' : `${up.length} of ${ports.length} up`}
      actions={
        <Segmented
          label="Ports to show"
          options={FILTERS}
          value={filter}
          onChange={(value) => void setFilter(value)}
        />
      }
    >
      <p className="border-b border-line px-4 py-2 text-small text-ink-3">
        {watched.length} watched. A watched port alerts when it goes down, slows down or has errors.
      </p>
      <Table caption="Ports">
        <thead>
          <tr>
            <Th>Port</Th>
            <Th>Status</Th>
            <Th>Watch</Th>
            <Th numeric>Speed</Th>
            <Th numeric>In</Th>
            <Th numeric>Out</Th>
            <Th numeric>Errors/s in</Th>
            <Th numeric>Errors/s out</Th>
          </tr>
        </thead>
        <tbody>
          {shown.map((port) => (
            <PortRow key={port.name} nodeId={nodeId} port={port} isOld={isOld} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface PortProps {
  readonly nodeId: string;
  readonly port: PortView;
}

function PortRow({ nodeId, port, isOld }: PortProps & { readonly isOld: boolean }): ReactElement {
  const { name, alias, status, isWatched } = port;
  const { kind, word } = STATUSES[status];
  const cell = (value: number | null, format: (value: number) => string) => (
    <Td numeric className="whitespace-nowrap text-ink-2">
      {value === null || isOld || status !== 'up' ? NOT_KNOWN : format(value)}
    </Td>
  );
  const errors = (rate: number) => formatNumber(rate, 2);
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="min-w-32 [overflow-wrap:anywhere]">
        <span className="font-medium">{name}</span> <span className="text-ink-3">{alias}</span>
      </RowTh>
      <Td>
        {isOld ? (
          <Status kind="stale" word={`Was ${word.toLowerCase()}`} />
        ) : (
          <Status kind={isWatched || status === 'up' ? kind : 'pending'} word={word} />
        )}
      </Td>
      <Td>
        <WatchBox nodeId={nodeId} port={port} />
      </Td>
      {cell(port.speedMbps, formatPortSpeed)}
      {cell(port.inBytes, formatBitRate)}
      {cell(port.outBytes, formatBitRate)}
      {cell(port.inErrors, errors)}
      {cell(port.outErrors, errors)}
    </tr>
  );
}

function WatchBox({ nodeId, port }: PortProps): ReactElement {
  const { devices } = useTRPC();
  const cache = useQueryClient();
  const mayEdit = useMayEdit();
  const watch = useMutation(
    devices.watchPorts.mutationOptions({
      onSuccess: () => cache.invalidateQueries(devices.get.pathFilter()),
    }),
  );
  return (
    <>
      <label className="touch-target flex w-fit">
        <input
          type="checkbox"
          aria-label={`Watch ${port.name}`}
          checked={watch.isPending ? watch.variables.watched : port.isWatched}
          disabled={!mayEdit}
          onChange={({ target }) =>
            watch.mutate({ nodeId, ports: [port.name], watched: target.checked })
          }
          className="size-4 accent-(--accent)"
        />
      </label>
      {watch.error !== null && <FormError>{watch.error.message}</FormError>}
    </>
  );
}
