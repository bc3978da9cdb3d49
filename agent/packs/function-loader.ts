import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { PackLevel } from '@/common/base/pack';
import { type ExpressionFunction, FUNCTION_GROUPS } from '@/common/expression/define-function';
import { FUNCTIONS } from '@/common/expression/function-table';
import { fromPack, type PackFunction } from '@/common/expression/pack-function';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackLocation } from './pack-locations';
import { type PackEntry, packDirectories } from './pack-source';
import type { PackError } from './pack-tree';
import { REPLACEABLE_FUNCTIONS } from './replaceable-built-ins';

/** The functions that packs add to expressions. */
export interface PackFunctions {
  readonly functions: readonly LoadedFunction[];
  readonly faults: readonly PackError[];
}

export interface LoadedFunction {
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  readonly fingerprint: string;
  readonly function: ExpressionFunction;
}

const NAME = /^[a-z][a-z0-9_]{0,63}$/;
const callable = z.custom((value) => typeof value === 'function', 'expected a function');

const parameterForm = z.object({
  name: z.string().regex(NAME, 'expected snake_case of at most 64 characters'),
  kind: z.enum(['any', 'text', 'number', 'integer', 'boolean', 'list', 'dict']),
  help: z.string().min(1).max(512),
  default: z.union([z.string(), z.number(), z.boolean(), z.null()]).optional(),
  rest: z.literal(true).optional(),
});

const functionForm = z
  .object({
    name: z.string().regex(NAME, 'expected snake_case of at most 64 characters'),
    group: z.enum(FUNCTION_GROUPS).optional(),
    summary: z.string().min(1).max(512),
    returns: z.string().min(1).max(512),
    parameters: z.array(parameterForm).max(32),
    examples: z.array(z.tuple([z.string(), z.string()])).optional(),
    run: callable.optional(),
    ask: callable.optional(),
    timeoutMs: z.int().min(1).max(60_000).optional(),
  })
  .refine(
    ({ run, ask }) => (run === undefined) !== (ask === undefined),
    'expected run or ask, and not both',
  );

/**
 * Imports each pack's `functions/<name>.mjs` from the highest level that has it. Functions load
 * first, because checks and detectors may use them. A broken one is returned as an error and does
 * not affect others.
 * @param before the previous load; newly broken functions keep their previous version
 */
export async function loadFunctions(
  places: readonly PackLocation[],
  before: readonly LoadedFunction[] = [],
): Promise<PackFunctions> {
  const faults: PackError[] = [];
  const functions = new Map<string, LoadedFunction>();
  for (const file of filesInForce(places)) {
    const last = before.find(({ path }) => path === file.entry.path);
    const loaded = await load(file, last);
    const { pack, level, entry } = file;
    const reportError = (message: string) =>
      faults.push({ pack, level, path: entry.path, message });
    if (typeof loaded === 'string') {
      const goesOn = last === undefined ? '' : ' The previous version stays active.';
      reportError(`${entry.path}:1:1: ${loaded}.${goesOn}`);
      if (last !== undefined) functions.set(last.function.name, last);
      continue;
    }
    const duplicate = functions.get(loaded.function.name);
    if (duplicate === undefined) functions.set(loaded.function.name, loaded);
    else {
      reportError(
        `${entry.path}:1:1: the packs ${duplicate.pack} and ${pack} both have a function ${loaded.function.name}; using the one from ${duplicate.pack}.`,
      );
    }
  }
  return { functions: [...functions.values()], faults };
}

interface FunctionFile {
  readonly pack: string;
  readonly level: PackLevel;
  readonly name: string;
  readonly entry: PackEntry;
}

/** By pack and name, each from its highest level. */
function filesInForce(places: readonly PackLocation[]): FunctionFile[] {
  const strongest = new Map<string, FunctionFile>();
  for (const { level, path } of places) {
    for (const { name: pack, files } of directoriesAt(path)) {
      for (const entry of files) {
        const role = roleOf(entry.name);
        if (role.is !== 'function') continue;
        strongest.set(`${pack}/${role.name}`, { pack, level, name: role.name, entry });
      }
    }
  }
  return [...strongest.keys()].sort().flatMap((key) => strongest.get(key) ?? []);
}

/** The pack loader reports unreadable levels. */
function directoriesAt(path: string) {
  try {
    return packDirectories(path, false);
  } catch {
    return [];
  }
}

/** @returns the function or an error message */
async function load(
  { pack, level, name, entry }: FunctionFile,
  last: LoadedFunction | undefined,
): Promise<LoadedFunction | string> {
  const { path, fingerprint } = entry;
  if (last?.fingerprint === fingerprint) return last;
  try {
    const { default: exported } = await entry.load();
    const problem = problemOf(exported, name);
    if (problem !== undefined) return problem;
    return { pack, level, path, fingerprint, function: fromPack(exported as PackFunction) };
  } catch (error) {
    return messageOf(error);
  }
}

function problemOf(exported: unknown, name: string): string | undefined {
  if (exported === undefined) return 'expected a default export made by definePackFunction';
  const form = functionForm.safeParse(exported);
  if (!form.success) {
    const issue = form.error.issues[0];
    const key = issue?.path.join('.') ?? '';
    return `${key === '' ? '' : `${key}: `}${issue?.message ?? 'invalid function definition'}`;
  }
  if (form.data.name !== name) {
    return `name: expected ${name} to match the file name, found ${form.data.name}`;
  }
  if (OWN_NAMES.has(name) && !REPLACEABLE_FUNCTIONS.has(name))
    return `name: ${name} is a built-in function; choose another name`;
  return undefined;
}

const OWN_NAMES: ReadonlySet<string> = new Set(FUNCTIONS.map((each) => each.name));
