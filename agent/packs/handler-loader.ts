import { z } from 'zod';
import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { messageOf } from '@/common/base/errors';
import type { PackLevel } from '@/common/base/pack';
import { collectorParameters } from './collector-parameters';
import type { Handler } from './define-handler';
import type { PackCodeFile, PackTree } from './pack-tree';

/** A handler and the pack data that it may read. */
export interface PackedHandler {
  /** `mail.mail` */
  readonly id: string;
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  readonly fingerprint: string;
  /** Undefined where the file is broken; `fault` says why. */
  readonly handler: Handler | undefined;
  /**
   * An error that starts with the file name. For a running handler, it concerns the newer version.
   */
  readonly fault: string;
  readonly parameters: CollectorParameters;
  /** The content of a file in the pack's `templates/`; undefined if missing. */
  template(name: string): string | undefined;
}

const callable = z.custom((value) => typeof value === 'function', 'expected a function');

const handlerForm = z.object({
  name: z.string().regex(/^[a-z][a-z0-9_]{0,63}$/, 'expected snake_case of at most 64 characters'),
  summary: z.string().min(1).max(512),
  on: z.array(z.enum(['check', 'group', 'compliance', 'node'])).min(1),
  timeoutMs: z.int().min(1).max(600_000).optional(),
  if: callable.optional(),
  handle: callable,
});

/**
 * Imports the handlers of all packs. A broken handler is returned as such and does not affect
 * others.
 * @param before the previous load; newly broken handlers keep their previous version
 */
export async function loadHandlers(
  { packs }: Pick<PackTree, 'packs'>,
  before: readonly PackedHandler[] = [],
): Promise<PackedHandler[]> {
  const loaded: PackedHandler[] = [];
  for (const pack of packs) {
    for (const file of pack.handlers) {
      const { name, path, level, fingerprint } = file;
      const last = before.find((one) => one.path === path);
      const read = last?.fingerprint === fingerprint ? last : await load(file, last?.handler);
      const place = { id: `${pack.name}.${name}`, pack: pack.name, level, path, fingerprint };
      const { handler, fault } = read;
      const template = (called: string) =>
        pack.templates.find((one) => one.name === called)?.text();
      loaded.push({ ...place, handler, fault, parameters: collectorParameters(pack), template });
    }
  }
  return loaded;
}

async function load(file: PackCodeFile, last: Handler | undefined) {
  const fail = (problem: string) => {
    const goesOn = last === undefined ? '' : ' The previous version stays active.';
    return { handler: last, fault: `${file.path}:1:1: ${problem}.${goesOn}` };
  };
  try {
    const { default: exported } = await file.load();
    const form = handlerForm.safeParse(exported);
    if (exported === undefined) return fail('expected a default export made by defineHandler');
    if (!form.success) {
      const [issue] = form.error.issues;
      return fail([...(issue?.path ?? []), issue?.message].join(': '));
    }
    const { name } = form.data;
    if (name !== file.name) {
      return fail(`name: expected ${file.name} to match the file name, found ${name}`);
    }
    return { handler: exported as Handler, fault: '' };
  } catch (error) {
    return fail(messageOf(error));
  }
}
