import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { type LoadedFunction, loadFunctions } from '@/agent/packs/function-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { PackFileValidators, PackTree } from '@/agent/packs/pack-tree';
import { ParseCache } from '@/agent/packs/parse-cache';
import { PACK_FILE_KINDS } from '@/common/base/pack';
import { createLanguage } from '@/common/expression/function-table';
import {
  type HostDefinitions,
  NO_HOST_DEFINITIONS,
  unknownFunctionOf,
} from '@/common/packs/pack-validation';
import { mayBeOnHosts } from './host-assumptions';
import { packValidators } from './pack-validators';
import { pathErrors } from './path-errors';

export interface PackValidation {
  readonly tree: PackTree;
  readonly collectors: readonly PackedCollector[];
  readonly functions: readonly LoadedFunction[];
  readonly cache: ParseCache;
  readonly faults: readonly string[];
}

interface ValidationOptions {
  readonly hosts?: HostDefinitions;
  /** The validation of the built-in packs alone. Those that nothing overrides are taken as valid. */
  readonly core?: PackValidation;
}

/** Finds everything that a node would reject, and every reference that cannot have a value. */
export async function validatePacks(
  places: readonly PackLocation[],
  { hosts = NO_HOST_DEFINITIONS, core }: ValidationOptions = {},
): Promise<PackValidation> {
  const isOnHosts = (kind: 'functions' | 'packs', name: string | undefined): boolean =>
    name !== undefined && (hosts.assumed?.includes(kind) || hosts[kind].includes(name));
  const isFault = (fault: string): boolean => !isOnHosts('functions', unknownFunctionOf(fault));
  const code = await loadFunctions(places, core?.functions);
  const cache = new ParseCache(core?.cache);
  const language = createLanguage(code.functions.map((each) => each.function));
  const validators = filtered(packValidators(language), isFault);
  const loaded = loadPackTree({
    places,
    memory: new LastGoodCache(),
    validators,
    cache,
    isOnHosts: (override) => mayBeOnHosts(hosts, override),
  });
  // Only its hosts can validate the overrides of a pack that is installed there.
  const onHosts = new Set(
    loaded.faults
      .filter((fault) => fault.code === 'missing-pack' && isOnHosts('packs', fault.pack))
      .map(({ pack }) => pack),
  );
  const tree = {
    ...loaded,
    lost: loaded.lost.filter(({ name }) => !onHosts.has(name)),
    faults: [...code.faults, ...loaded.faults.filter(({ pack }) => !onHosts.has(pack))],
  };
  const collectors = await loadCollectors(tree, core?.collectors);
  const packs = tree.packs.filter(({ level }) => core === undefined || level !== 'core');
  // Each collector of an unreadable pack repeats the pack's error.
  const faults = new Set([
    ...tree.faults.map(({ message }) => message),
    ...collectors.flatMap((each) => (each.kind === 'broken' ? [each.reason] : [])),
    ...pathErrors(tree, collectors, language, { hosts, packs }).filter(isFault),
  ]);
  return { tree, collectors, functions: code.functions, cache, faults: [...faults] };
}

function filtered(
  validators: PackFileValidators,
  isFault: (fault: string) => boolean,
): PackFileValidators {
  return Object.fromEntries(
    PACK_FILE_KINDS.map((kind) => {
      const validate: PackFileValidators[typeof kind] = (file) => {
        const fault = validators[kind]?.(file);
        return fault !== undefined && isFault(fault) ? fault : undefined;
      };
      return [kind, validate];
    }),
  );
}
