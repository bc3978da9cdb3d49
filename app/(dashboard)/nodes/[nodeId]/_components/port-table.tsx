'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { parseAsStringLiteral, useQueryState, useQueryStates } from 'nuqs';
import type { ReactElement, ReactNode } from 'react';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { Meter } from '@/app/_components/ui/meter';
import { Segmented } from '@/app/_components/ui/segmented';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatNumber, formatPercent, NOT_KNOWN } from '@/common/base/format';
import type { DeviceDetail, PortView } from '@/common/monitoring/devices/device';
import {
  formatBitRate,
  formatPortSpeed,
  PORTS_CHECK,
} from '@/common/monitoring/devices/port-format';
import { SortableTh } from '../../_components/sort-th';
import { firstDirection, PORT_SORTS, type PortSort, portUsage, sortPorts } from './sort-ports';
import { useDevice } from './use-device';

const FILTERS = [
  { value: 'all', label: 'All' },
  { value: 'up', label: 'Up' },
  { value: 'watched', label: 'Watched' },
] as const;

const filterParam = parseAsStringLiteral(FILTERS.map(({ value }) => value)).withDefault('all');

const orderParams = {
  sort: parseAsStringLiteral(PORT_SORTS),
  dir: parseAsStringLiteral(['asc', 'desc']),
};

const COLUMNS: readonly (readonly [sort: PortSort, label: string, isNumeric: boolean])[] = [
  ['name', 'Port', false],
  ['status', 'Status', false],
  ['watched', 'Watch', false],
  ['speed', 'Speed', true],
  ['in', 'In', true],
  ['out', 'Out', true],
  ['usage', 'Utilisation', true],
  ['in-errors', 'Errors/s in', true],
  ['out-errors', 'Errors/s out', true],
];

/** Keeps the names in view while the table scrolls on a phone. */
const STICKY = 'left-0 max-sm:sticky max-sm:z-[1] max-sm:bg-surface';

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
  const device = useDevice(first);
  const { ports, state, nodeId, omittedPorts } = device;
  const [filter, setFilter] = useQueryState('ports', filterParam);
  const up = ports.filter(({ status }) => status === 'up');
  const watched = ports.filter(({ isWatched }) => isWatched);
  const [{ sort, dir }, setOrder] = useQueryStates(orderParams);
  const direction = sort && (dir ?? firstDirection(sort));
  const filtered = { all: ports, up, watched }[filter];
  const shown = sort && direction ? sortPorts(filtered, sort, direction) : filtered;
  const reversed = direction === 'asc' ? 'desc' : 'asc';
  if (ports.length === 0) return <NoPorts device={device} />;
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
      <div className="flex items-center justify-between gap-3 border-b border-line px-4 py-2">
        <p className="text-small text-ink-3">
          {watched.length} watched. A watched port alerts when it goes down, slows down or has
          errors.
          {omittedPorts > 0 &&
            ` ${omittedPorts} more interfaces exceed the limit and are not monitored.`}
        </p>
        <EditThresholds check={PORTS_CHECK.id} nodeId={nodeId} iconLabel="Thresholds of ports" />
      </div>
      <Table caption="Ports">
        <thead>
          <tr>
            {COLUMNS.map(([key, label, isNumeric]) => (
              <SortableTh
                key={key}
                numeric={isNumeric}
                className={key === 'name' ? STICKY : ''}
                direction={key === sort ? direction : null}
                onSort={() => void setOrder({ sort: key, dir: key === sort ? reversed : null })}
              >
                {label}
              </SortableTh>
            ))}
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

function NoPorts({
  device: { system, failures },
}: {
  readonly device: DeviceDetail;
}): ReactElement {
  const reason = failures.some(({ id }) => id === PORTS_CHECK.id)
    ? 'IF-MIB could not be read.'
    : 'The device lists no interfaces in IF-MIB.';
  return (
    <Card flush title="Ports">
      <EmptyState title={system === null ? 'Waiting for the first successful poll' : 'No ports'}>
        {system !== null && reason}
      </EmptyState>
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
  const cell = (value: number | null, format: (value: number) => ReactNode) => (
    <Td numeric className="whitespace-nowrap text-ink-2">
      {value === null || isOld || status !== 'up' ? NOT_KNOWN : format(value)}
    </Td>
  );
  const errors = (rate: number) => formatNumber(rate, 2);
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className={cx('min-w-32 [overflow-wrap:anywhere]', STICKY)}>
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
      {cell(portUsage(port), (percent) => (
        <span className="inline-flex items-center gap-2">
          {formatPercent(percent)}
          <span className="w-14">
            <Meter percent={percent} />
          </span>
        </span>
      ))}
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
