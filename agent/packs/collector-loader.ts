import { z } from 'zod';
import type { Collector } from '@/agent/collectors/define-collector';
import type { PackedCollector, ReadyCollector } from '@/agent/collectors/packed-collector';
import { messageOf } from '@/common/base/errors';
import { collectorParameters } from './collector-parameters';
import type { Pack, PackCodeFile, PackTree } from './pack-tree';

const NAME_FORM = /^[a-z][a-z0-9_]{0,63}$/;

const collectorForm = z.object({
  name: z.string().regex(NAME_FORM, 'snake_case of at most 64 characters'),
  summary: z.string().min(1).max(512),
  intervalMs: z.int().min(1_000),
  timeoutMs: z.int().min(1).optional(),
  fix: z.string().optional(),
  shape: z.object({ node: z.object({ is: z.string() }) }),
  collect: z.custom((value) => typeof value === 'function', 'a function'),
});

/**
 * Imports the collectors of all packs, registered by file name. A broken collector is returned as
 * such and does not affect others.
 * @param before the previous load; unchanged collectors keep their object, and newly broken ones
 *   keep their previous version
 */
export async function loadCollectors(
  tree: PackTree,
  before: readonly PackedCollector[] = [],
): Promise<PackedCollector[]> {
  const ready = new Map(
    before.flatMap((each) => (each.kind === 'ready' ? [[each.path, each] as const] : [])),
  );
  const loaded: PackedCollector[] = [];
  for (const { name, reason, collectors } of tree.lost) {
    const names = collectors.length === 0 ? [name] : collectors;
    loaded.push(...names.map((collector) => broken(name, collector, reason)));
  }
  for (const pack of tree.packs) {
    for (const file of pack.collectors) {
      loaded.push(await loadCollector(file, pack, ready.get(file.path)));
    }
  }
  return rejectDuplicates(loaded.sort(byPack));
}

async function loadCollector(
  file: PackCodeFile,
  pack: Pack,
  before: ReadyCollector | undefined,
): Promise<PackedCollector> {
  const { path, level, fingerprint } = file;
  const parameters = collectorParameters(pack);
  if (before?.fingerprint === fingerprint) return { ...before, parameters };
  const loaded = await importCollector(file);
  if (typeof loaded === 'string') {
    if (before !== undefined) return { ...before, parameters, fault: `${path}: ${loaded}` };
    return broken(pack.name, file.name, `${path}: ${loaded}`);
  }
  return {
    kind: 'ready',
    pack: pack.name,
    collector: loaded,
    path,
    level,
    fingerprint,
    parameters,
  };
}

/** @returns the collector or an error message */
async function importCollector(file: PackCodeFile): Promise<Collector | string> {
  try {
    const module = await file.load();
    return collectorProblem(module.default, file.name) ?? (module.default as Collector);
  } catch (error) {
    return messageOf(error);
  }
}

function collectorProblem(exported: unknown, name: string): string | undefined {
  if (exported === undefined) return 'expected a default export made by defineCollector';
  const form = collectorForm.safeParse(exported);
  if (!form.success) return describeIssue(form.error);
  if (form.data.name === name) return undefined;
  return `name: expected ${JSON.stringify(name)} to match the file name, found ${JSON.stringify(form.data.name)}`;
}

function describeIssue(error: z.ZodError): string {
  const issue = error.issues[0];
  if (issue === undefined) return 'invalid collector definition';
  const key = issue.path.join('.');
  return key === '' ? issue.message : `${key}: ${issue.message}`;
}

function byPack(left: PackedCollector, right: PackedCollector): number {
  if (left.pack === right.pack) return 0;
  return left.pack < right.pack ? -1 : 1;
}

/** The first collector wins. The others get an error that names its location. */
function rejectDuplicates(loaded: readonly PackedCollector[]): PackedCollector[] {
  const packOf = new Map<string, string>();
  return loaded.flatMap((packed) => {
    const name = packed.kind === 'ready' ? packed.collector.name : packed.name;
    const first = packOf.get(name);
    if (first === undefined) {
      packOf.set(name, packed.pack);
      return [packed];
    }
    const reason = `The packs ${first} and ${packed.pack} both have a collector ${name}; using the one from ${first}.`;
    return [broken(packed.pack, `${name}_of_${packed.pack}`, reason)];
  });
}

function broken(pack: string, name: string, reason: string): PackedCollector {
  const fix = 'Fix or remove the file.';
  return { kind: 'broken', pack, name: sanitiseName(name), reason, fix };
}

/** Converts any file name to a name that is valid in a status. */
function sanitiseName(name: string): string {
  const plain = name.toLowerCase().replace(/[^a-z0-9_]/g, '_');
  return (NAME_FORM.test(plain) ? plain : `x_${plain}`).slice(0, 64);
}
