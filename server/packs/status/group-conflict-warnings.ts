import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { type GroupConflict, groupConflictFinder } from '@/common/packs/parameters/group-conflicts';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import { packOfParameters } from '@/common/packs/parameters/parameter-overrides';
import type { ScopedNode } from '@/common/packs/parameters/parameter-scope';
import { namesText } from '@/common/patching/patch-gaps';
import type { Database } from '@/server/db/database';
import { textsOf } from '../pack-editor';
import { shippedPacks } from '../shipped-packs';

export interface GroupConflictWarning extends GroupConflict {
  readonly pack: string;
  readonly text: string;
}

interface NodeConflict extends GroupConflict {
  readonly pack: string;
  readonly nodeName: string;
}

/** A warning for each pair of groups that set different values for a node of the scope. */
export async function findGroupConflictWarnings(
  database: Database,
  scope: string,
): Promise<GroupConflictWarning[]> {
  const nodes = await database.prisma.node.findMany({
    where: { admission: { not: 'revoked' } },
    select: { id: true, name: true, zone: true, memberOf: true },
    orderBy: { name: 'asc' },
  });
  const { texts: global } = await textsOf(database, GLOBAL_SCOPE);
  const found: NodeConflict[][] = [];
  for (const [zoneScope, members] of Map.groupBy(nodes, ({ zone }) =>
    scopeOfZone(zone || 'default'),
  )) {
    if (scope !== GLOBAL_SCOPE && scope !== zoneScope) continue;
    const scoped = members.map(({ id, name, memberOf }) => ({ id, name, groups: memberOf }));
    found.push(conflictsOf([global, (await textsOf(database, zoneScope)).texts], scoped));
  }
  const byConflict = Map.groupBy(found.flat(), ({ nodeName: _name, ...rest }) =>
    JSON.stringify(rest),
  );
  return [...byConflict.values()].flatMap(warningOf);
}

function conflictsOf(levels: readonly PackTexts[], nodes: readonly ScopedNode[]): NodeConflict[] {
  const paths = levels.flatMap((texts) => [...texts.keys()]);
  return [...new Set(paths.flatMap((path) => packOfParameters(path) ?? []))].flatMap((pack) => {
    const find = groupConflictFinder(
      pack,
      new LayeredParameters(pack, [shippedPacks(), ...levels]),
    );
    return nodes.flatMap((node) =>
      find(node).map((one) => ({ ...one, pack, nodeName: node.name })),
    );
  });
}

/** @param conflicts the same conflict on several nodes */
function warningOf(conflicts: readonly NodeConflict[]): GroupConflictWarning[] {
  const [first] = conflicts;
  if (first === undefined) return [];
  const { pack, check, item, setting, winner, loser } = first;
  const subject = [check === '' ? pack : `${pack}.${check}`, item].filter(Boolean).join(' for ');
  const names = namesText(conflicts.map(({ nodeName }) => nodeName));
  const text = `${subject}: the groups ${loser} and ${winner} set different values of ${setting}. The value of ${winner} is used on ${names}. To choose, make the values equal or set one for each node that is in both groups.`;
  return [{ ...first, text }];
}
