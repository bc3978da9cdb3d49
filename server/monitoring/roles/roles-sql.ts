import { ALL_KEYS } from '@/common/protocol/node-document';

/**
 * SQL for the array of a node's role IDs.
 * @param node the row's alias
 */
export function rolesSql(node: string): string {
  return `ARRAY(SELECT doc.key FROM "NodeDocument" doc WHERE doc."nodeId" = ${node}.id
    AND doc.kind = 'role' AND doc.key <> '${ALL_KEYS}' ORDER BY doc.key)`;
}
