import { cx } from '@/app/_lib/cx';
import { lineDifference } from '@/common/base/line-difference';
import type { TextDifference } from '@/common/packs/pack-revision';

const SIGNS = { same: ' ', added: '+', removed: '−' } as const;

/** A file's line diff. */
export function FileDifference({ file }: { readonly file: TextDifference }) {
  const lines = lineDifference(file.before ?? '', file.after ?? '');
  return (
    <section>
      <h3 className="pb-1 font-medium [overflow-wrap:anywhere]">
        {file.change} {file.path}
      </h3>
      <pre className="max-h-72 overflow-auto rounded-md border border-line bg-canvas p-2 font-mono text-small">
        {lines.map(({ is, text }, index) => (
          <span
            // biome-ignore lint/suspicious/noArrayIndexKey: lines have no stable ID
            key={index}
            className={cx(
              'block',
              is === 'added' && 'text-ok',
              is === 'removed' && 'text-critical',
            )}
          >
            {SIGNS[is]} {text}
          </span>
        ))}
      </pre>
    </section>
  );
}
