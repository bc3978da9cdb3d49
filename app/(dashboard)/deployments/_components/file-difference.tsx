import { cx } from '@/app/_lib/cx';
import { lineDifference } from '@/common/base/line-difference';
import type { TextDifference } from '@/common/packs/pack-revision';

const SIGNS = { same: ' ', added: '+', removed: '−' } as const;

const CONTEXT_LINES = 3;

/** A file's changed lines, with their context. */
export function FileDifference({ file }: { readonly file: TextDifference }) {
  const all = lineDifference(file.before ?? '', file.after ?? '');
  const isShown = (at: number): boolean =>
    all
      .slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1)
      .some(({ is }) => is !== 'same');
  const lines = all.flatMap((line, at) => {
    if (isShown(at)) return line;
    return at === 0 || isShown(at - 1) ? { ...line, text: '…' } : [];
  });
  return (
    <section>
      <h3 className="pb-1 font-medium [overflow-wrap:anywhere]">
        {file.change} {file.path}
      </h3>
      <pre
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it
        tabIndex={0}
        className="max-h-72 overflow-auto rounded-md border border-line bg-canvas p-2 font-mono text-small whitespace-pre-wrap [overflow-wrap:anywhere]"
      >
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

/** A text is null where the file is absent. */
export function differenceOf(
  path: string,
  before: string | null,
  after: string | null,
): TextDifference {
  if (after === null) return { path, change: 'removed', before, after };
  return { path, change: before === null ? 'added' : 'changed', before, after };
}
