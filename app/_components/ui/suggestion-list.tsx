import type { ReactNode } from 'react';
import { useLayoutEffect, useRef } from 'react';
import { cx } from '@/app/_lib/cx';

export interface SuggestionItem {
  readonly key: string;
  readonly label: string;
  /** A count or description, after the label or at the end of the row. */
  readonly note?: ReactNode;
  /** A second line. */
  readonly description?: string;
}

interface SuggestionListProps {
  /** List ID, referenced by the input. Option IDs append `-<index>`. */
  readonly id: string;
  readonly label: string;
  readonly offers: readonly SuggestionItem[];
  readonly chosen: number | undefined;
  readonly onAccept: (index: number) => void;
}

/** ARIA combobox suggestions. Focus stays in the input. */
export function SuggestionList({ id, label, offers, chosen, onAccept }: SuggestionListProps) {
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (offers.length > 0 && list.current !== null) fitInDialog(list.current);
  }, [offers.length]);
  useLayoutEffect(() => {
    list.current?.children[chosen ?? -1]?.scrollIntoView({ block: 'nearest' });
  }, [chosen]);
  if (offers.length === 0) return null;
  return (
    <div
      ref={list}
      id={id}
      role="listbox"
      aria-label={label}
      className="absolute top-full left-0 z-30 mt-1 max-h-80 w-full min-w-56 overflow-y-auto rounded-lg border border-line-strong bg-raised p-1 shadow-raised"
    >
      {offers.map(({ key, label: name, note, description }, index) => (
        <button
          key={key}
          id={`${id}-${index}`}
          type="button"
          role="option"
          aria-selected={index === chosen}
          tabIndex={-1}
          // Prevent blur, which would end editing.
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => onAccept(index)}
          className="flex min-h-8 w-full items-center gap-3 rounded-sm px-2 text-left hover:bg-hover aria-selected:bg-hover max-md:min-h-11"
        >
          <span className={cx('min-w-0 shrink', description && 'py-1')}>
            <span className="block truncate font-mono">{name}</span>
            {description && (
              <span className="block truncate text-small text-ink-3">{description}</span>
            )}
          </span>
          {note !== undefined && (
            <span className="ml-auto max-w-1/2 shrink-0 truncate text-small text-ink-3">
              {note}
            </span>
          )}
        </button>
      ))}
    </div>
  );
}

const HEIGHT_PX_MAX = 320;
const MARGIN_PX = 8;

/** Opens towards the larger space between a dialog's header and footer, and covers neither. */
function fitInDialog(list: HTMLElement): void {
  const dialog = list.closest('dialog');
  const [field, header, footer] = [
    list.parentElement,
    dialog?.querySelector('header'),
    dialog?.querySelector('[data-dialog-footer]'),
  ].map((element) => element?.getBoundingClientRect());
  if (!field || !header || !footer) return;
  const [above, below] = [field.top - header.bottom, footer.top - field.bottom];
  const opensUp = below < list.scrollHeight + MARGIN_PX && above > below;
  list.style.top = opensUp ? 'auto' : '';
  list.style.bottom = opensUp ? '100%' : '';
  list.style.maxHeight = `${Math.min(HEIGHT_PX_MAX, (opensUp ? above : below) - MARGIN_PX)}px`;
}

/** Steps through suggestions, wrapping around. */
export function stepped(now: number | undefined, count: number, step: 1 | -1): number | undefined {
  if (count === 0) return undefined;
  if (now === undefined) return step === 1 ? 0 : count - 1;
  return (now + step + count) % count;
}
