import type { PackDescriptor } from '@/common/base/pack-descriptor';

/** `checks 4, collectors 2`; disabled files are counted separately. */
export function filesText({ files }: Pick<PackDescriptor, 'files'>): string {
  const kinds = [...new Set(files.map(({ kind }) => kind))].sort();
  const counts = kinds.map(
    (kind) => `${kind}: ${files.filter((file) => file.kind === kind && file.enabled).length}`,
  );
  const off = files.filter(({ enabled }) => !enabled).length;
  return [...counts, ...(off === 0 ? [] : [`${off} disabled`])].join(', ');
}
