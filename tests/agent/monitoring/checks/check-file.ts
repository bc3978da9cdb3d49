import { parse } from 'yaml';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import type { EvaluationContext } from '@/common/expression/frame';
import { createLanguage } from '@/common/expression/function-table';
import { fromJson } from '@/common/expression/json';
import { type RootScope, scopeOf, treeScope } from '@/common/expression/scope';
import { FakeClock } from '@/tests/support/fake-clock';

export const language = createLanguage();

/** A file as returned by the pack loader. */
export function checkFile(name: string, text: string, root?: 'check'): PackFile {
  return {
    kind: 'checks',
    pack: 'test',
    name,
    path: `/packs/test/checks/${name}.yaml`,
    level: 'core',
    root,
    document: parse(text),
    enabled: true,
    at: (keys) => `/packs/test/checks/${name}.yaml:${keys.join('.')}`,
    hides: [],
  };
}

export function checkPack(
  files: Readonly<Record<string, string>>,
): Pick<Pack, 'name' | 'parameters' | 'files'> {
  const checks = Object.entries(files).map(([name, text]) => checkFile(name, text));
  return {
    name: 'test',
    parameters: [],
    files: { checks, detectors: [], roles: [], dashboards: [], compliance: [], generators: [] },
  };
}

/** The context of test checks: `{{collector.…}}` and their own values. */
export function surroundings(
  collector: () => Json,
  clock = new FakeClock(),
): (roots?: Readonly<Record<string, RootScope>>) => EvaluationContext {
  const own: RootScope = {
    lookup: (path) => treeScope(fromJson(collector())).lookup(path),
    origin: () => ({ source: 'collector of a test' }),
  };
  return (roots = {}) => ({
    clock,
    random: seededRandom(1),
    scope: scopeOf({ collector: own, ...roots }),
  });
}
