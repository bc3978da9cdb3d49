import { type ComponentProps, type ReactNode, useId } from 'react';
import { cx } from '@/app/_lib/cx';

interface TextAreaProps extends ComponentProps<'textarea'> {
  readonly label: string;
  readonly name: string;
  /** Visually hides a label that the placeholder repeats. */
  readonly isLabelHidden?: boolean;
  /** Help text, shown unless there is an error. */
  readonly hint?: ReactNode;
  readonly error?: string | undefined;
}

/** Multi-line text field. */
export function TextArea(props: TextAreaProps) {
  const { label, isLabelHidden = false, hint, error, className, ...rest } = props;
  const id = useId();
  const note = error ?? hint;
  return (
    <div className="flex flex-col gap-1.5">
      <label htmlFor={id} className={cx('font-medium', isLabelHidden && 'sr-only')}>
        {label}
      </label>
      <textarea
        {...rest}
        id={id}
        aria-invalid={error !== undefined}
        aria-describedby={note === undefined ? undefined : `${id}-note`}
        className={cx(
          'w-full resize-y rounded-md border border-line-strong bg-surface px-2.5 py-1.5 text-ink transition-colors placeholder:text-ink-3 hover:border-ink-3 aria-invalid:border-critical max-md:text-[16px]',
          className,
        )}
      />
      {note !== undefined && (
        <div
          id={`${id}-note`}
          className={cx('text-small', error === undefined ? 'text-ink-3' : 'text-critical')}
        >
          {note}
        </div>
      )}
    </div>
  );
}
