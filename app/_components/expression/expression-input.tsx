'use client';
import { type ComponentProps, useId } from 'react';
import { SuggestionList } from '@/app/_components/ui/suggestion-list';
import { cx } from '@/app/_lib/cx';
import { type ExpressionInputOptions, useExpressionInput } from './use-expression-input';

interface ExpressionInputProps extends ExpressionInputOptions {
  readonly label: string;
  /** Further attributes of the text area. */
  readonly area: ComponentProps<'textarea'>;
}

/** A text area with autocompletion. */
export function ExpressionInput({
  label,
  area: { className, ...own },
  ...writing
}: ExpressionInputProps) {
  const id = useId();
  const { area, offers, chosen, take, write, leave, press } = useExpressionInput(writing);
  return (
    <>
      <label htmlFor={id} className="font-medium">
        {label}
      </label>
      <textarea
        {...own}
        ref={area}
        id={id}
        role="combobox"
        aria-expanded={offers.length > 0}
        aria-controls={`${id}-offers`}
        aria-autocomplete="list"
        aria-activedescendant={chosen === undefined ? undefined : `${id}-offers-${chosen}`}
        autoComplete="off"
        spellCheck={false}
        value={writing.value}
        onChange={({ target }) => write(target.value, target.selectionStart)}
        onSelect={({ currentTarget }) => writing.onCaret(currentTarget.selectionStart)}
        onBlur={leave}
        onKeyDown={press}
        className={cx(
          'w-full resize-y rounded-md border border-line-strong bg-surface px-2.5 font-mono text-ink placeholder:text-ink-3 hover:border-ink-3 max-md:text-[16px]',
          className,
        )}
      />
      <SuggestionList
        id={`${id}-offers`}
        label="Completions"
        offers={offers.map(({ label: text, note }) => ({ key: text, label: text, note }))}
        chosen={chosen}
        onAccept={take}
      />
    </>
  );
}
