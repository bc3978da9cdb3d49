import { unescapeOctal } from './mount-table';

export interface FstabEntry {
  readonly source: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** By mount point; see fstab(5). */
export type Fstab = ReadonlyMap<string, FstabEntry>;

export function parseFstab(text: string): Fstab {
  const lines = text.split('\n');
  return new Map(
    lines.flatMap((line): [string, FstabEntry][] => {
      const [source = '', point, type = 'auto', options = ''] = line.trim().split(/\s+/);
      if (source.startsWith('#') || point === undefined) return [];
      return [
        [
          unescapeOctal(point).replace(/(.)\/$/, '$1'),
          { source: unescapeOctal(source), type, options: options.split(',') },
        ],
      ];
    }),
  );
}

/** @returns `ro` or `rw`; empty if the mount point has no entry */
export function declaredMode(fstab: Fstab, point: string): string {
  const options = fstab.get(point)?.options;
  if (options === undefined) return '';
  return options.findLast((option) => option === 'ro' || option === 'rw') ?? 'rw';
}
