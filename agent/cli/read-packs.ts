import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { loadConfig } from '@/agent/config/load-config';
import { loadFunctions } from '@/agent/packs/function-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { type PackLocation, packLocations } from '@/agent/packs/pack-locations';
import type { PackTree } from '@/agent/packs/pack-tree';
import { packValidators } from '@/agent/runtime/pack-validators';
import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { outranks, PACK_LEVELS, type PackLevel } from '@/common/base/pack';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { createLanguage } from '@/common/expression/function-table';
import type { Language } from '@/common/expression/parser';
import { agentFlags } from './agent-flags';
import type { CommandTools, CommonOptions } from './define-command';

export const packsOption = z.string().optional().describe('Directory of built-in packs.');

export const upToLevelOption = z
  .enum(PACK_LEVELS)
  .default('local')
  .describe('Ignore the levels that override this one: core, global, zone or local.');

export const folderOption = z
  .string()
  .optional()
  .describe('Pack folder to use as the only overlay on the built-in packs.');

type PackOptions = CommonOptions & {
  readonly packs?: string | undefined;
  readonly folder?: string | undefined;
};

export interface LocalPacks {
  readonly tree: PackTree;
  readonly places: readonly PackLocation[];
  /** Functions that packs add to expressions. */
  readonly added: readonly ExpressionFunction[];
  /** Includes the functions that packs define. */
  readonly language: Language;
}

/** Like `loadPacks`, and warns about errors, because the output omits the invalid definitions. */
export async function readPacks(
  given: CommandTools & { readonly options: PackOptions },
  upTo: PackLevel = 'local',
): Promise<LocalPacks> {
  const packs = await loadPacks(given, upTo);
  const { length } = packs.tree.faults;
  if (length > 0) {
    const errors = formatPlural(length, 'error');
    given.out.error(`The packs have ${errors}. Run "opsbro packs check" for details.`);
  }
  return packs;
}

/**
 * Reads the packs from disk, whether or not an agent runs.
 * @param upTo the highest level to read
 */
export async function loadPacks(
  given: CommandTools & { readonly options: PackOptions },
  upTo: PackLevel = 'local',
): Promise<LocalPacks> {
  const places = placesOf(given, upTo);
  const { functions, faults } = await loadFunctions(places);
  const added = functions.map((each) => each.function);
  const language = createLanguage(added);
  const tree = loadPackTree({
    places,
    memory: new LastGoodCache(),
    validators: packValidators(language),
  });
  return { tree: { ...tree, faults: [...faults, ...tree.faults] }, places, added, language };
}

/** The pack locations that the options select, lowest precedence first. */
export function placesOf(
  given: CommandTools & { readonly options: PackOptions },
  upTo: PackLevel = 'local',
): PackLocation[] {
  const { environment, currentDirectory, packsDirectory } = given;
  const flags = agentFlags(given);
  const config = loadConfig({ environment, flags, currentDirectory, packsDirectory });
  const { folder } = given.options;
  return folder === undefined
    ? packLocations(config).filter(({ level }) => !outranks(level, upTo))
    : placesWith(resolve(currentDirectory, folder), config);
}

/** @throws {AppError} INVALID if it is not a directory */
function placesWith(folder: string, config: Parameters<typeof packLocations>[0]): PackLocation[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new AppError('INVALID', `Directory ${folder} not found.`);
  }
  const core = packLocations(config).filter(({ level }) => level === 'core');
  return [...core, { level: 'local', path: folder }];
}
