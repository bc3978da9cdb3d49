import type { PackError } from '@/agent/packs/pack-tree';
import type { Language } from '@/common/expression/parser';
import { type CompiledCheck, compileCheck } from './compiled-check';

/**
 * Replaces a check whose definition no longer loads. It is never evaluated, but keeps the check's
 * state, items and alerts until the file is fixed or removed.
 */
export function unloadedCheck(
  id: string,
  { level, path }: PackError,
  hasItems: boolean,
  language: Language,
): CompiledCheck {
  const [pack = ''] = id.split('.', 1);
  const name = id.slice(pack.length + 1);
  const document = {
    summary: name,
    interval: '30s',
    attempts: 1,
    critical_if: 'False',
    ...(hasItems && { for_each: '[]' }),
  };
  const file = { pack, name, level, path, document, root: undefined, at: (): string => path };
  return compileCheck(file, language);
}
