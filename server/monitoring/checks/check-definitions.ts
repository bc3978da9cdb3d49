import type { CheckDescriptor } from '@/common/monitoring/check-status';
import type { CheckDetail } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';
import { countedDocuments } from '../document-count-queries';
import { effectiveParameters } from '../effective-parameters';

/**
 * A check's definitions and parameters across nodes.
 * @param nodeId restricts the result to one node
 */
export async function findDefinitions(
  sql: Sql,
  check: string,
  nodeId: string | undefined,
): Promise<Pick<CheckDetail, 'definitions' | 'parameters' | 'nodesLookedAt'>> {
  const descriptors = await countedDocuments(sql, 'check', check, nodeId);
  const [first] = descriptors;
  if (first === undefined) return { definitions: [], parameters: [], nodesLookedAt: 0 };
  const packs = await countedDocuments(sql, 'pack', first.document.pack, nodeId);
  const names = new Set(descriptors.flatMap(({ document }) => parametersOf(document)));
  return {
    definitions: descriptors.map(({ document, nodes }) => ({ card: document, nodes })),
    parameters: effectiveParameters(packs, (name) => names.has(name)),
    nodesLookedAt: descriptors.reduce((sum, { nodes }) => sum + nodes, 0),
  };
}

const PARAMETER = /\bparameters\.([A-Za-z0-9_-]+)/g;

/** The parameters referenced by its expressions and command. */
export function parametersOf({ expressions, command }: CheckDescriptor): string[] {
  const texts = [...expressions.map(({ text }) => text), ...command];
  return texts.flatMap((text) => [...text.matchAll(PARAMETER)].map(([, name = '']) => name));
}
