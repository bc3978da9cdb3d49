import { ALL_KEYS } from '@/common/protocol/node-document';

/** The ids of all roles that a node plays, as an array. @param node the alias of its row */
export function rolesSql(node: string): string {
  return `ARRAY(SELECT doc.key FROM "NodeDocument" doc WHERE doc."nodeId" = ${node}.id
    AND doc.kind = 'role' AND doc.key <> '${ALL_KEYS}' ORDER BY doc.key)`;
}
