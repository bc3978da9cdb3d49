import { formatDuration } from '@/common/base/duration';
import type { AgentBuildRow } from '@/common/fleet/agent-build';
import type { PatchStatus } from '@/common/fleet/patch';
import { namesText } from '@/common/patching/patch-gaps';
import type { RoleMap } from '@/common/patching/patch-order';
import type { PatchPlan, PreviewHost } from '@/common/patching/patch-run';
import { lacks } from '@/common/protocol/capabilities';
import type { Sql } from '@/server/db/database';
import type { AgentBuildService } from '@/server/fleet/builds/agent-build-service';
import type { PatchData } from './patch-data';

interface WarningDeps {
  readonly database: Sql;
  readonly data: PatchData;
  readonly builds: Pick<AgentBuildService, 'list'>;
}

type Host = Omit<PreviewHost, 'wave' | 'roles'> & { readonly status?: PatchStatus };

/** @param hosts those that take part */
export async function findPlanWarnings(
  { updates }: PatchPlan,
  hosts: readonly Host[],
  roles: RoleMap,
  deps: WarningDeps,
): Promise<string[]> {
  if (updates.kind === 'agent') return rollbackWarnings(updates.version, hosts, deps.builds.list());
  const ids = hosts.map(({ nodeId }) => nodeId);
  return [
    ...(updates.kind === 'packages' ? await packageWarnings(updates.packages, hosts, deps) : []),
    ...listWarnings(hosts),
    ...about(
      hosts.filter(({ status }) => status?.isGossiping === false),
      (names) =>
        `Gossip is off on ${names}, so draining cannot remove them from DNS or generated files. Enable it on the Cluster page.`,
    ),
    ...about(
      hosts.filter(({ status }) => status?.isDraining === undefined),
      (names) =>
        `The agent on ${names} is too old to find held updates or to restart services that use replaced files. Upgrade it first.`,
    ),
    ...roleWarnings(ids, roles),
    ...(await generatorWarnings(deps)),
  ];
}

function about(hosts: readonly Host[], text: (names: string) => string): string[] {
  return hosts.length === 0 ? [] : [text(namesText(hosts.map(({ name }) => name)))];
}

function listWarnings(hosts: readonly Host[]): string[] {
  if (hosts.length === 0) return [];
  const known = hosts.flatMap(({ listAgeMs }) => listAgeMs ?? []);
  const ages = [
    ...(known.length === 0 ? [] : [`are up to ${formatDuration(Math.max(...known))} old`]),
    ...about(
      hosts.filter(({ listAgeMs }) => listAgeMs === null),
      (names) => `have an unknown age on ${names}`,
    ),
  ];
  return [
    `The package lists ${ages.join(', and ')}. Each host refreshes them first, so the run may install more than is listed here.`,
  ];
}

async function packageWarnings(
  named: readonly string[],
  hosts: readonly Host[],
  { database, data }: WarningDeps,
): Promise<string[]> {
  const names = named.filter((name) => !hosts.some(({ packages }) => packages.includes(name)));
  if (names.length === 0) return [];
  const ids = hosts.map(({ nodeId }) => nodeId);
  const found = await data.findInstalledNames(database, ids, names);
  const installed = names.filter((name) => found.includes(name)).join(', ');
  const unknown = names.filter((name) => !found.includes(name)).join(', ');
  return [
    unknown && `No host reports an update of ${unknown}, or has it installed. Check the spelling.`,
    installed &&
      `No update of ${installed} is known yet. It may be current or held, or the lists may be outdated.`,
  ].filter(Boolean);
}

/** The server does not know how an agent was installed, so the warning is conditional. */
function rollbackWarnings(
  version: string,
  hosts: readonly Host[],
  builds: readonly AgentBuildRow[],
): string[] {
  const kindsOf = (wanted: string) =>
    builds.flatMap((build) =>
      build.version === wanted ? build.files.map(({ kind }) => kind) : [],
    );
  const installed = new Set(hosts.flatMap(({ status }) => status?.version ?? []));
  return [...installed].flatMap((own) => {
    const missing = ['deb', 'rpm'].filter(
      (kind) => kindsOf(version).includes(kind) && !kindsOf(own).includes(kind),
    );
    return about(
      missing.length === 0 ? [] : hosts.filter(({ status }) => status?.version === own),
      (names) =>
        `No .${missing.join(' or .')} of agent ${own} is published. A rollback needs it, so the upgrade fails on ${names} if installed from such a package. Sign and publish it first.`,
    );
  });
}

function roleWarnings(nodeIds: readonly string[], roles: RoleMap): string[] {
  const risks = nodeIds.flatMap((nodeId) => roles.risk(nodeId, new Set()) ?? []);
  const count = nodeIds.filter((nodeId) => roles.rolesOf(nodeId).length === 0).length;
  const subject = count === 1 ? '1 host has' : `${count} hosts have`;
  return [
    ...[...new Set(risks)].slice(0, 10),
    ...(count === 0
      ? []
      : [`${subject} no role, so nothing confirms that another host takes over.`]),
  ];
}

async function generatorWarnings({ database, data }: WarningDeps): Promise<string[]> {
  return (await data.findGeneratorNodes(database)).flatMap(({ name, capabilities, isGone }) => {
    const effect = 'so its generated files keep listing drained hosts';
    if (isGone) return [`${name} is offline, ${effect}.`];
    return lacks(capabilities, 'patching') ? [`The agent on ${name} is too old, ${effect}.`] : [];
  });
}
