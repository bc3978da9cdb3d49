'use client';
import { useState } from 'react';
import type { NodeRow } from '@/common/fleet/node';

export interface NodeSelection {
  /** By ID. Nodes stay selected when the filter or page changes. */
  readonly nodes: ReadonlyMap<string, NodeRow>;
  readonly select: (rows: readonly NodeRow[], isSelected: boolean) => void;
  readonly clear: () => void;
}

export function useNodeSelection(): NodeSelection {
  const [nodes, setNodes] = useState<NodeSelection['nodes']>(new Map());
  return {
    nodes,
    select: (rows, isSelected) =>
      setNodes((before) => {
        const next = new Map(before);
        for (const row of rows) {
          if (isSelected) next.set(row.id, row);
          else next.delete(row.id);
        }
        return next;
      }),
    clear: () => setNodes(new Map()),
  };
}
