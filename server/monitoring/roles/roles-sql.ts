import { isDefinedRoleSql } from '@/server/db/document-sql';

/**
 * SQL for the array of a node's role IDs.
 * @param node the row's alias
 */
export function rolesSql(node: string): string {
  return `ARRAY(SELECT doc.key FROM "NodeDocument" doc WHERE doc."nodeId" = ${node}.id
    AND ${isDefinedRoleSql('doc')} ORDER BY doc.key)`;
}
