import { type PackDescriptor, reportedPackErrors } from '@/common/base/pack-descriptor';
import type { PackDetail, PackForm, PackRow } from '@/common/packs/configuration-view';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS, documentKeysSql } from '@/server/db/document-sql';
import { type Counted, countedDocuments } from '@/server/monitoring/document-count-queries';
import { effectiveParameters } from '@/server/monitoring/effective-parameters';

const PACKS_MAX = 500;
const FAULTS_MAX = 50;

/** Every pack that some node has, by name. */
export async function listPacks(sql: Sql): Promise<PackRow[]> {
  const { rows } = await sql.query<PackRow>(
    `SELECT step.key AS name,
       (SELECT count(*)::int4 FROM ${DOCUMENTS} one
        WHERE one.kind = 'pack' AND one.key = step.key) AS nodes,
       coalesce((SELECT one.json ->> 'summary' FROM ${DOCUMENTS} one
                 WHERE one.kind = 'pack' AND one.key = step.key LIMIT 1), '') AS summary
     FROM (${documentKeysSql("'pack'")}) step WHERE key <> '${ALL_KEYS}' ORDER BY key LIMIT ${PACKS_MAX}`,
  );
  return [...rows];
}

/** A pack's variants across nodes. The result is empty for an unknown pack. */
export async function findPackDetail(sql: Sql, name: string): Promise<PackDetail> {
  const reported = await countedDocuments(sql, 'pack', name);
  return {
    name,
    forms: formsOf(reported),
    parameters: effectiveParameters(reported),
    faults: await faultsOf(sql, name),
    nodesLookedAt: reported.reduce((sum, { nodes }) => sum + nodes, 0),
  };
}

/** Parameter values do not create variants; they are listed separately. */
function formsOf(reported: readonly Counted<PackDescriptor>[]): PackForm[] {
  const forms = new Map<string, PackForm>();
  for (const { document, nodes } of reported) {
    const { parameters: _, ...descriptor } = document;
    const variant = JSON.stringify(descriptor);
    forms.set(variant, { card: descriptor, nodes: nodes + (forms.get(variant)?.nodes ?? 0) });
  }
  return [...forms.values()].sort((a, b) => b.nodes - a.nodes);
}

/** Few nodes have errors, and an index finds their documents. */
async function faultsOf(sql: Sql, pack: string): Promise<PackDetail['faults']> {
  const { rows } = await sql.query<{ fault: unknown; nodes: number }>(
    `SELECT fault, count(*)::int4 AS nodes
     FROM "NodeDocument" doc, jsonb_array_elements(doc.json -> 'faults') AS fault
     WHERE doc.kind = 'pack-faults' AND doc.key = '' AND fault ->> 'pack' = $1
     GROUP BY fault ORDER BY nodes DESC, fault LIMIT ${FAULTS_MAX}`,
    [pack],
  );
  return rows.flatMap(({ fault, nodes }) => {
    const [read] = reportedPackErrors.safeParse({ faults: [fault] }).data?.faults ?? [];
    return read === undefined ? [] : [{ fault: read, nodes }];
  });
}
