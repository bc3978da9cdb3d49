import type { ReactNode } from 'react';

export interface SuggestionItem {
  readonly key: string;
  readonly label: string;
  /** A count or description, after the label or at the end of the row. */
  readonly note?: ReactNode;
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
  if (offers.length === 0) return null;
  return (
    <div
      id={id}
      role="listbox"
      aria-label={label}
      className="absolute top-full left-0 z-30 mt-1 max-h-80 w-full min-w-56 overflow-y-auto rounded-lg bg-raised p-1 shadow-raised"
    >
      {offers.map(({ key, label: name, note }, index) => (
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
          className="flex h-8 w-full items-center gap-3 rounded-sm px-2 text-left hover:bg-hover aria-selected:bg-hover max-md:h-11"
        >
          <span className="min-w-0 shrink truncate font-mono">{name}</span>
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

/** Steps through suggestions, wrapping around. */
export function stepped(now: number | undefined, count: number, step: 1 | -1): number | undefined {
  if (count === 0) return undefined;
  if (now === undefined) return step === 1 ? 0 : count - 1;
  return (now + step + count) % count;
}
