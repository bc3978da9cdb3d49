import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';

interface EditorTarget {
  /** A path in the revision. */
  readonly file?: string;
  /** The kind of starter. */
  readonly new?: string;
  /** The pack that a new file belongs to. */
  readonly pack?: string;
}

export function editorPath(scope: string, target: EditorTarget = {}): string {
  const query = new URLSearchParams({ ...(scope !== GLOBAL_SCOPE && { scope }), ...target });
  return query.size === 0 ? '/packs/editor' : `/packs/editor?${query}`;
}
