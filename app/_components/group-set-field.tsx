'use client';
import { useId } from 'react';
import { cx } from '@/app/_lib/cx';
import { formatPlural } from '@/common/base/format';
import { problemOf } from './group-set/prepare-group-set';
import { countText, useSetCount } from './group-set/use-set-count';
import { useSetText } from './group-set/use-set-text';
import { Input } from './ui/input';
import { SuggestionList } from './ui/suggestion-list';

interface GroupSetFieldProps {
  /** Empty matches all nodes. */
  readonly value: string;
  /** Called with a valid or empty value on Enter, blur or selection. See also `name`. */
  readonly onChange: (value: string) => void;
  readonly label: string;
  /** Makes it a form field, which shows its label and reports every edit. */
  readonly name?: string;
  /** Replaces the validation of a group expression, for one name or a list of names. */
  readonly validate?: (text: string) => string | undefined;
  /** The form's error. */
  readonly error?: string | undefined;
  /** Shown unless there is an error or a count. */
  readonly hint?: string;
  readonly placeholder?: string;
  /** False if the form shows the matching nodes itself. */
  readonly showsCount?: boolean;
  readonly autoFocus?: boolean;
  readonly className?: string;
}

/**
 * The group picker: an expression such as `debian & !db`, with name completion and a live count of
 * matching nodes.
 */
export function GroupSetField(props: GroupSetFieldProps) {
  const {
    value,
    onChange,
    label,
    placeholder = 'debian & !db',
    className,
    showsCount = true,
    name,
    validate = expressionError,
  } = props;
  const id = useId();
  const field = useSetText(value, onChange, { isInForm: name !== undefined, validate });
  const { text, offers, problem, chosen } = field;
  const isOpen = offers.length > 0;
  const count = useSetCount(
    showsCount && problem === undefined && text.trim() !== '' ? text.trim() : undefined,
  );
  const isInvalid = field.showsProblem || props.error !== undefined;
  const note = problem ?? props.error ?? (count === undefined ? props.hint : countText(count));
  return (
    <div className={cx('relative min-w-0', className)}>
      {name !== undefined && (
        <label htmlFor={id} className="mb-1.5 block font-medium">
          {label}
        </label>
      )}
      <Input
        id={id}
        name={name}
        autoFocus={props.autoFocus}
        autoCapitalize="none"
        ref={field.input}
        role="combobox"
        aria-label={label}
        aria-expanded={isOpen}
        aria-controls={`${id}-offers`}
        aria-autocomplete="list"
        aria-activedescendant={
          isOpen && chosen !== undefined ? `${id}-offers-${chosen}` : undefined
        }
        aria-invalid={isInvalid}
        aria-describedby={`${id}-note`}
        autoComplete="off"
        spellCheck={false}
        placeholder={placeholder}
        className="font-mono"
        value={text}
        onFocus={() => field.reach(true)}
        onBlur={() => field.reach(false)}
        onChange={({ target }) => field.type(target.value, target.selectionStart ?? 0)}
        onSelect={({ currentTarget }) => field.move(currentTarget.selectionStart ?? 0)}
        onKeyDown={field.press}
      />
      <SuggestionList
        id={`${id}-offers`}
        label={`Groups for ${label}`}
        offers={offers.map((group) => ({
          key: group.name,
          label: group.name,
          note: formatPlural(group.nodeCount, 'node'),
        }))}
        chosen={chosen}
        onAccept={(index) => field.take(offers[index]?.name ?? '')}
      />
      <p
        id={`${id}-note`}
        role="status"
        title={note}
        className={cx(
          'mt-1 line-clamp-2 text-small [overflow-wrap:anywhere] empty:hidden',
          isInvalid ? 'text-critical' : 'text-ink-3',
        )}
      >
        {note}
      </p>
    </div>
  );
}

function expressionError(text: string): string | undefined {
  return problemOf(text)?.sentence;
}
