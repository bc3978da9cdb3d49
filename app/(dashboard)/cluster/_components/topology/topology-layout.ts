import type { TopologyEdge, TopologyNode } from '@/common/fleet/membership-view';
import type { Zone } from './prepare-topology';

export interface PlacedNode {
  readonly node: TopologyNode;
  /** Centre position. */
  readonly x: number;
  readonly y: number;
}

export interface PlacedZone {
  readonly zone: Zone;
  /** Nodes per row. */
  readonly columns: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface PlacedEdge {
  readonly edge: TopologyEdge;
  readonly from: PlacedNode;
  readonly to: PlacedNode;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly zones: readonly PlacedZone[];
  readonly nodes: readonly PlacedNode[];
  readonly edges: readonly PlacedEdge[];
  /** Whether labels fit. Otherwise names appear on hover. */
  readonly isNamed: boolean;
}

interface Cell {
  readonly width: number;
  readonly height: number;
}

/** Maximum node count for showing labels. */
const NAMED_MAX = 60;
const NAMED: Cell = { width: 116, height: 74 };
const BARE: Cell = { width: 34, height: 34 };
const PADDING = 16;
const HEAD = 34;
const GAP = 20;
const ZONE_WIDTH_MIN = 184;
const STRETCH_MAX = 1.6;

/**
 * Lays out zones as wrapping boxes with rows of nodes. Alternate rows are offset by half a cell so
 * that edges rarely cross a third node.
 * @param width available width in pixels
 */
export function layoutTopology(
  zones: readonly Zone[],
  edges: readonly TopologyEdge[],
  width: number,
): Layout {
  const count = zones.reduce((sum, zone) => sum + zone.nodes.length, 0);
  const isNamed = count <= NAMED_MAX;
  const cell = isNamed ? NAMED : BARE;
  const boxes = flow(
    zones.map((zone) => boxOf(zone, cell, width)),
    width,
  );
  const nodes = boxes.flatMap((box) => placeNodes(box, cell));
  const byId = new Map(nodes.map((placed) => [placed.node.id, placed]));
  return {
    width,
    height: Math.max(0, ...boxes.map(({ y, height }) => y + height)),
    zones: boxes,
    nodes,
    edges: edges.flatMap((edge) => {
      const [from, to] = [byId.get(edge.from), byId.get(edge.to)];
      return from === undefined || to === undefined ? [] : [{ edge, from, to }];
    }),
    isNamed,
  };
}

type Box = Pick<PlacedZone, 'zone' | 'columns' | 'width' | 'height'>;

function columnsOf(count: number, cell: Cell, innerWidth: number): number {
  const square = Math.ceil(Math.sqrt((count * cell.height * 1.8) / cell.width));
  // Offset rows need an extra half cell.
  const fitting = Math.floor(innerWidth / cell.width - (count > 1 ? 0.5 : 0));
  return Math.max(1, Math.min(count, square, fitting));
}

function boxOf(zone: Zone, cell: Cell, width: number): Box {
  const count = zone.nodes.length;
  const columns = columnsOf(count, cell, width - 2 * PADDING);
  const rows = Math.ceil(count / columns);
  const shift = rows > 1 ? cell.width / 2 : 0;
  const inner = columns * cell.width + shift;
  return {
    zone,
    columns,
    width: Math.min(width, Math.max(ZONE_WIDTH_MIN, inner + 2 * PADDING)),
    height: HEAD + rows * cell.height + PADDING,
  };
}

function flow(boxes: readonly Box[], width: number): PlacedZone[] {
  const rows: Box[][] = [];
  let x = 0;
  for (const box of boxes) {
    if (x === 0 || x + box.width > width) {
      rows.push([]);
      x = 0;
    }
    rows.at(-1)?.push(box);
    x += box.width + GAP;
  }
  let y = 0;
  return rows.flatMap((row) => {
    const placed = placeRow(row, y, width);
    y += (placed[0]?.height ?? 0) + GAP;
    return placed;
  });
}

/**
 * Gives a row's boxes equal height and stretches them to full width, unless that spreads them too
 * far.
 */
function placeRow(row: readonly Box[], y: number, width: number): PlacedZone[] {
  const height = Math.max(...row.map((box) => box.height));
  const inner = row.reduce((sum, box) => sum + box.width, 0);
  const wanted = (width - GAP * (row.length - 1)) / inner;
  const stretch = wanted <= STRETCH_MAX ? wanted : 1;
  let x = 0;
  return row.map((box) => {
    const placed = { ...box, x, y, height, width: box.width * stretch };
    x += placed.width + GAP;
    return placed;
  });
}

function placeNodes({ zone, columns, x, y, width }: PlacedZone, cell: Cell): PlacedNode[] {
  const places = columns + (zone.nodes.length > columns ? 0.5 : 0);
  const cellWidth = Math.max(cell.width, (width - 2 * PADDING) / places);
  return zone.nodes.map((node, index) => {
    const [row, column] = [Math.floor(index / columns), index % columns];
    const shift = row % 2 === 1 ? cellWidth / 2 : 0;
    return {
      node,
      x: x + PADDING + shift + (column + 0.5) * cellWidth,
      y: y + HEAD + row * cell.height + Math.min(cell.height / 2, 24),
    };
  });
}
