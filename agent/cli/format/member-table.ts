import type { MemberView } from '@/common/fleet/member';
import type { Output } from '../output';
import {
  byZoneAndUrgency,
  evidenceText,
  memberStateText,
  namesOf,
  roundTripText,
  sinceText,
} from './member-text';
import { FLEXIBLE_WIDTH_MIN, GAP, type TableColumn, type TableData } from './table';
import { textWidth } from './text-width';

export interface MemberTableOptions {
  readonly out: Output;
  readonly nowMs: number;
  /** The ID of the reporting agent. */
  readonly selfId: string;
}

interface MemberColumn extends TableColumn {
  readonly cell: (member: MemberView) => string;
  /** In a narrow terminal, the lowest ranks are dropped first. Unranked columns always stay. */
  readonly rank?: number;
  /**
   * For a flexible column: other columns are dropped before its content is truncated below this
   * width.
   */
  readonly wantedWidth?: number;
}

/**
 * One row per member. Omits empty columns, and the least important ones in a narrow terminal.
 * @param members the members to show
 * @param known all members, to name those that raised a suspicion
 */
export function memberTable(
  members: readonly MemberView[],
  known: readonly MemberView[],
  options: MemberTableOptions,
): TableData {
  const sorted = members.toSorted(byZoneAndUrgency);
  const used = columnsOf(known, options).filter(({ cell }) =>
    sorted.some((row) => cell(row) !== ''),
  );
  const columns = fitting(used, sorted, options.out.width);
  return { columns, rows: sorted.map((member) => columns.map(({ cell }) => cell(member))) };
}

function columnsOf(
  known: readonly MemberView[],
  { out, nowMs, selfId }: MemberTableOptions,
): MemberColumn[] {
  const nameOf = namesOf(known);
  const hasZones = new Set(known.map(({ metadata }) => metadata.zone)).size > 1;
  return [
    { title: 'zone', rank: 5, cell: ({ metadata }) => (hasZones ? metadata.zone : '') },
    {
      title: 'name',
      cell: ({ metadata }) =>
        metadata.id === selfId ? `${out.paint('bold', metadata.name)} (here)` : metadata.name,
    },
    { title: 'state', cell: ({ state }) => memberStateText(state, out) },
    { title: 'for', align: 'right', rank: 6, cell: ({ sinceMs }) => sinceText(sinceMs, nowMs) },
    { title: 'address', rank: 4, cell: ({ metadata }) => metadata.addresses[0] ?? '' },
    {
      title: 'round trip',
      align: 'right',
      rank: 3,
      cell: ({ state, roundTripMs }) => (isThere(state) ? roundTripText(roundTripMs) : ''),
    },
    { title: 'relay', rank: 2, cell: ({ metadata }) => (metadata.isRelay ? 'relay' : '') },
    {
      title: 'evidence',
      flexible: true,
      wantedWidth: 32,
      cell: (member) => evidenceText(member, nameOf),
    },
    { title: 'groups', flexible: true, rank: 1, cell: ({ metadata }) => groupsText(metadata) },
    { title: 'version', rank: 0, cell: ({ metadata }) => metadata.agentVersion },
  ];
}

function groupsText({ groups, groupsLeftOut }: MemberView['metadata']): string {
  const more = groupsLeftOut === 0 ? '' : ` and ${groupsLeftOut} more`;
  return `${groups.join(', ')}${more}`;
}

/** Leaves out columns by rank until the rest fits. */
function fitting(
  columns: readonly MemberColumn[],
  members: readonly MemberView[],
  widthMax: number,
): readonly MemberColumn[] {
  let chosen = columns.map((column) => ({ column, width: leastWidth(column, members) }));
  while (chosen.reduce((sum, { width }) => sum + width + GAP, -GAP) > widthMax) {
    const ranks = chosen.flatMap(({ column }) => column.rank ?? []);
    if (ranks.length === 0) break;
    const lowest = Math.min(...ranks);
    chosen = chosen.filter(({ column }) => column.rank !== lowest);
  }
  return chosen.map(({ column }) => column);
}

function leastWidth(column: MemberColumn, members: readonly MemberView[]): number {
  const { title, cell, flexible, wantedWidth = FLEXIBLE_WIDTH_MIN } = column;
  const widest = members.reduce((width, member) => Math.max(width, textWidth(cell(member))), 0);
  const natural = Math.max(textWidth(title), widest);
  return flexible === true ? Math.min(natural, wantedWidth) : natural;
}

/** The last round-trip time of a dead or departed member is meaningless. */
function isThere(state: MemberView['state']): boolean {
  return state === 'alive' || state === 'suspect';
}
