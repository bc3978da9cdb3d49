import type { RuleSource } from '@/common/packs/rule-form';

export function editorPath({ scope, path }: Pick<RuleSource, 'scope' | 'path'>): string {
  return `/packs/editor?${new URLSearchParams({ scope, file: path })}`;
}
