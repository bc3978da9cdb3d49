import { changeKeys } from '@/common/compliance/read-compliance';
import { RULE_MODES_FILE } from '@/common/compliance/rule-modes';
import {
  GLOBAL_SCOPE,
  type PackDraft,
  scopeOfZone,
  type TextDifference,
} from '@/common/packs/pack-revision';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import type { Capability } from '@/common/protocol/capabilities';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { textsOf } from '../pack-editor';
import { shippedPacks } from '../shipped-packs';
import { COMMAND_REFERENCES, isNewRuleKey, newerSyntax } from './newer-syntax';

const NAMES_MAX = 5;

/** What the agents of a version lack. An older version also lacks all that the later ones do. */
interface Generation {
  readonly has: readonly Capability[];
  readonly lacks: Capability;
  readonly isUnknown: (syntax: string) => boolean;
}

const GENERATIONS: readonly Generation[] = [
  { has: [], lacks: 'ordered-rules', isUnknown: () => true },
  {
    has: ['ordered-rules'],
    lacks: 'independent-steps',
    isUnknown: (syntax) => Object.hasOwn(changeKeys, syntax) || syntax === 'restarts',
  },
  { has: ['ordered-rules'], lacks: 'service-probes', isUnknown: (syntax) => syntax === 'probe' },
  {
    has: ['ordered-rules'],
    lacks: 'declared-rules',
    isUnknown: (syntax) => syntax === COMMAND_REFERENCES || isNewRuleKey(syntax),
  },
  {
    has: ['ordered-rules'],
    lacks: 'enrolled-members',
    isUnknown: (syntax) => syntax === 'enrolled_members',
  },
];

/** Warnings for each file of a changed pack that is too new for an agent of the scope. */
export async function findOldAgentWarnings(sql: Sql, draft: PackDraft): Promise<string[]> {
  const warnings: string[] = [];
  for (const generation of GENERATIONS)
    warnings.push(...(await warningsFor(sql, draft, generation)));
  return warnings;
}

/** The nodes of a scope whose agent has some capabilities and lacks another. */
export async function findNodesLacking(
  sql: Sql,
  scope: string,
  { has, lacks }: Pick<Generation, 'has' | 'lacks'>,
): Promise<readonly { id: string; name: string }[]> {
  const { rows } = await sql.query<{ id: string; name: string }>(
    `SELECT id, name FROM "Node"
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})
       AND COALESCE(NOT capabilities ? $4, "lastReportAt" IS NOT NULL)
       AND COALESCE(capabilities, '[]') ?& $5::text[] ORDER BY name`,
    [scope, GLOBAL_SCOPE, scopeOfZone(''), lacks, has],
  );
  return rows;
}

async function warningsFor(
  sql: Sql,
  { scope, changes }: PackDraft,
  { isUnknown, ...generation }: Generation,
): Promise<string[]> {
  const rows = await findNodesLacking(sql, scope, generation);
  if (rows.length === 0) return [];
  const names = rows
    .slice(0, NAMES_MAX)
    .map(({ name }) => name)
    .join(', ');
  const more = rows.length > NAMES_MAX ? ` and ${rows.length - NAMES_MAX} more` : '';
  const texts = new Map((await textsOf(sql, scope)).texts);
  for (const { path, text } of changes) texts.set(path, text ?? '');
  const lower = scope === GLOBAL_SCOPE ? [] : [(await textsOf(sql, GLOBAL_SCOPE)).texts];
  const packs = new Set(changes.map(({ path }) => path.split('/', 1).join()));
  return [...packs].flatMap((pack) => {
    const { secrets } = new LayeredParameters(pack, [shippedPacks(), ...lower, texts]);
    return [...texts].flatMap(([path, text]) => {
      if (path === `${pack}/${RULE_MODES_FILE}` && text !== '' && isUnknown(RULE_MODES_FILE))
        return `${path}: the agent on ${names}${more} ignores this file, so each rule keeps the mode of its own file there. Upgrade the agent.`;
      const used = path.startsWith(`${pack}/`) ? newerSyntax({ path, text }, secrets) : [];
      const newer = used.filter(isUnknown);
      if (newer.length === 0) return [];
      return `${path}: the agent on ${names}${more} does not support: ${newer.join(', ')}. It will reject the revision or fail to run this file. Upgrade the agent.`;
    });
  });
}

/** Adds these warnings to the files of a rollback. */
export async function withOldAgentWarnings(
  sql: Sql,
  target: Pick<PackDraft, 'scope' | 'base'>,
  files: readonly TextDifference[],
): Promise<TextDifference[]> {
  const changes = files.map(({ path, after }) => ({ path, text: after }));
  const warnings = await findOldAgentWarnings(sql, { ...target, changes });
  return files.map((file) => {
    const warning = warnings.filter((each) => each.startsWith(`${file.path}: `)).join(' ');
    return warning === '' ? file : { ...file, warning };
  });
}
