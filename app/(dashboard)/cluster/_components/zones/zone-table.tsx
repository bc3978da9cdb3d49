'use client';
import { Ellipsis } from 'lucide-react';
import { Menu, MenuItem } from '@/app/_components/ui/menu';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { ZoneRow } from '@/common/fleet/zone';
import { moduleText } from './prepare-switches';
import { gossipText, linesOf, type ZoneLine } from './prepare-zones';
import { SwitchCell } from './switch-cell';
import type { ZoneOperation } from './zone-operation-dialog';

export type ZoneAction = 'edit' | ZoneOperation;

interface ZoneTableProps {
  readonly zones: readonly ZoneRow[];
  /** Set if the user may edit. */
  readonly onAction: ((zone: ZoneRow, action: ZoneAction) => void) | undefined;
}

/** Zones in tree order. */
export function ZoneTable({ zones, onAction }: ZoneTableProps) {
  return (
    <Table caption="Zones" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <thead>
        <tr>
          <Th>Zone</Th>
          <Th>Gossip</Th>
          <Th>DNS</Th>
          <Th>Raft</Th>
          <Th>Zone key</Th>
          <Th numeric>Nodes</Th>
          <Th>
            <span className="sr-only">Actions</span>
          </Th>
        </tr>
      </thead>
      <tbody>
        {linesOf(zones).map(({ zone, depth }) => (
          <tr key={zone.name}>
            <RowTh>
              <ZoneTitle zone={zone} depth={depth} />
            </RowTh>
            <Td label="Gossip">
              <SwitchCell text={gossipText(zone)} status={zone.switches.gossip} />
            </Td>
            <Td label="DNS">
              <SwitchCell text={moduleText(zone, 'dns')} status={zone.switches.dns} />
            </Td>
            <Td label="Raft">
              <SwitchCell text={moduleText(zone, 'raft')} status={zone.switches.raft} />
            </Td>
            <Td label="Zone key" className="font-mono text-small">
              {zone.keys[0]?.id ?? '–'}
            </Td>
            <Td numeric label="Nodes">
              {zone.nodes}
            </Td>
            <Td className="sm:text-right">
              {onAction !== undefined && (
                <ZoneMenu zone={zone} onAction={(action) => onAction(zone, action)} />
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

/** Deeper levels share the last indentation. */
const INDENTS = ['', 'sm:pl-5', 'sm:pl-10', 'sm:pl-15'] as const;

function ZoneTitle({ zone: { name, note, parent }, depth }: ZoneLine) {
  return (
    <span className={`block ${INDENTS[Math.min(depth, INDENTS.length - 1)]}`}>
      <span className="block font-medium [overflow-wrap:anywhere]">{name}</span>
      <span className="block text-small text-ink-3 [overflow-wrap:anywhere]">
        {[note, parent === null ? '' : `in ${parent}`].filter((part) => part !== '').join(' · ')}
      </span>
    </span>
  );
}

interface ZoneMenuProps {
  readonly zone: ZoneRow;
  readonly onAction: (action: ZoneAction) => void;
}

function ZoneMenu({ zone, onAction }: ZoneMenuProps) {
  return (
    <span className="inline-flex">
      <Menu
        label={`Actions for ${zone.name}`}
        button={<Ellipsis aria-hidden className="size-4" strokeWidth={1.75} />}
        buttonClassName="touch-target inline-flex size-8 items-center justify-center rounded-md border border-line-strong bg-surface transition-colors hover:bg-hover max-md:size-10"
      >
        <MenuItem onSelect={() => onAction('edit')}>Edit…</MenuItem>
        {!zone.hasGossip && <MenuItem onSelect={() => onAction('on')}>Enable gossip…</MenuItem>}
        {zone.hasGossip && zone.change === null && (
          <MenuItem onSelect={() => onAction('rotate')}>Rotate key…</MenuItem>
        )}
        {zone.change !== null && (
          <MenuItem onSelect={() => onAction('force')}>Force next step…</MenuItem>
        )}
        {zone.hasGossip && <MenuItem onSelect={() => onAction('off')}>Disable gossip…</MenuItem>}
        <MenuItem onSelect={() => onAction(zone.hasDns ? 'dns-off' : 'dns-on')}>
          {zone.hasDns ? 'Disable DNS…' : 'Enable DNS…'}
        </MenuItem>
        <MenuItem onSelect={() => onAction(zone.hasRaft ? 'raft-off' : 'raft-on')}>
          {zone.hasRaft ? 'Disable Raft…' : 'Enable Raft…'}
        </MenuItem>
        {zone.name !== DEFAULT_ZONE && (
          <MenuItem onSelect={() => onAction('remove')}>Remove…</MenuItem>
        )}
      </Menu>
    </span>
  );
}
