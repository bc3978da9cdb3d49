import { undrainedCommands } from '@/agent/compliance/generators/undrained-commands';
import type { PackLocation } from '@/agent/packs/pack-locations';
import { withoutMonitors } from '@/common/monitoring/monitor-path';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackFileText, PushedLevel } from '@/common/packs/pack-revision';
import type {
  DeployedFiles,
  HostDefinitions,
  ValidateDeployment,
} from '@/common/packs/pack-validation';
import { originalName } from './path-errors';
import { type PackValidation, validatePacks } from './validate-packs';

/** No such directory is read: the files are in memory. */
const ROOT = '/opsbro-deployment';
const ROOTS = new RegExp(`${ROOT}/(?:global|zone)/`, 'g');

/**
 * Validates the files of a deployment, for `packs check`, previews and pushes.
 * @param packsDirectory the built-in packs, which are read once
 */
export function createDeploymentValidator(packsDirectory: string): ValidateDeployment {
  const builtIn: PackLocation = { level: 'core', path: packsDirectory };
  let loading: Promise<PackValidation> | undefined;
  return async (files) => {
    loading ??= validatePacks([builtIn]);
    const core = await loading;
    const places = [builtIn, placeOf('global', files.global), placeOf('zone', files.zone ?? [])];
    const { faults, tree } = await validatePacks(places, { hosts: hostsOf(files), core });
    const relative = (message: string): string => message.replace(ROOTS, '');
    const warnings = tree.warnings
      .filter(({ code }) => code !== 'no-node-settings')
      .map(({ message }) => message);
    return {
      faults: faults.map(relative),
      warnings: [...warnings, ...tree.packs.flatMap(undrainedCommands)].map(relative),
    };
  };
}

function placeOf(level: PushedLevel, files: readonly PackFileText[]): PackLocation {
  return { level, path: `${ROOT}/${level}`, isPushed: true, files: withoutMonitors(files) };
}

function hostsOf({ hosts, codeFiles }: DeployedFiles): HostDefinitions {
  const named = (kind: 'collector' | 'function'): string[] =>
    codeFiles.flatMap((path) => {
      const role = roleOf(path.slice(path.indexOf('/') + 1));
      return role.is === kind ? [role.name] : [];
    });
  const original = codeFiles.filter((path) => path.endsWith('.py')).map(originalName);
  return {
    ...hosts,
    collectors: [...hosts.collectors, ...named('collector'), ...original],
    functions: [...hosts.functions, ...named('function')],
  };
}
