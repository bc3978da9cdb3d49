import { parseYamlValue } from '@/common/base/parse-yaml';
import { isGroupName } from '@/common/expression/group-set/group-set';
import type { CheckOverride } from '@/common/monitoring/check-override';
import { watch } from '@/common/monitoring/watch';
import { levelOfScope, type PackFileText } from '@/common/packs/pack-revision';
import { isOverridesPath, overridesOf } from '@/common/packs/parameters/parameter-overrides';
import type { Sql } from '@/server/db/database';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import { overridesIn } from '../forms/threshold-files';
import { shippedChecks } from '../shipped-packs';
import { findOverrideWarnings } from './override-warnings';
import { ifValid, isParameters } from './unsupported-setting-queries';

/** The overrides and watches in these files that name something the fleet lacks, or have no effect. */
export async function findUnmatchedSettings(
  sql: Sql,
  scope: string,
  files: readonly PackFileText[],
): Promise<string[]> {
  const fleet = new FleetNames(sql, shippedChecks());
  const ofOverrides = files
    .filter(({ path }) => isParameters(path))
    .flatMap(({ path, text }) =>
      (ifValid(() => overridesIn(text, levelOfScope(scope))) ?? []).map(async (override, at) => {
        const [pack] = path.split('/');
        const name = override.check.replace(`${pack}.`, '');
        // Nodes may not have reported a new check yet.
        const isDeployed = files.some(
          (file) => file.path.startsWith(`${pack}/`) && file.path.includes(`/${name}.y`),
        );
        const problems = await unmatchedIn(fleet, override, isDeployed ? [] : [`${pack}.${name}`]);
        return problems.map((problem) => `${path}, entry ${at + 1}: ${problem}`);
      }),
    );
  const ofWatches = files
    .filter(({ path }) => path.split('/')[1] === 'watches')
    .map(async ({ path, text }) => {
      const { nodes = [], if_group = '' } =
        ifValid(() => watch.parse(parseYamlValue(path, text))) ?? {};
      const problems = await fleet.unmatched({ nodeIds: nodes, group: if_group });
      return problems.map((problem) => `${path}: ${problem}`);
    });
  const ofValues = files
    .filter(({ path }) => isOverridesPath(path))
    .flatMap(({ path, text }) =>
      overridesOf(ifValid(() => parseYamlValue(path, text))).map(
        async ({ keys: [section, name] }) => {
          const problems = await fleet.unmatched(
            section === 'nodes' ? { nodeIds: [name] } : { group: name.toLowerCase() },
          );
          return problems.map((problem) => `${path}: ${problem}`);
        },
      ),
    );
  const mistyped = findOverrideWarnings(sql, scope, files);
  return (await Promise.all([...ofOverrides, ...ofWatches, ...ofValues, mistyped])).flat();
}

export async function findUnmatchedOverrides(
  sql: Sql,
  overrides: readonly CheckOverride[],
): Promise<string[]> {
  const fleet = new FleetNames(sql, shippedChecks());
  return [
    ...new Set((await Promise.all(overrides.map((one) => unmatchedIn(fleet, one, [])))).flat()),
  ];
}

async function unmatchedIn(
  fleet: FleetNames,
  { node, group, mount, enabled }: CheckOverride,
  checks: readonly string[],
): Promise<string[]> {
  if (group !== '' && !isGroupName(group)) return [`${group} is not one group name.`];
  // Agents do not report a disabled item.
  const items = mount === '' || enabled === false ? [] : [mount];
  return fleet.unmatched({ nodeIds: node === '' ? [] : [node], group, checks, items });
}
