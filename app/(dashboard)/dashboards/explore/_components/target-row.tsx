'use client';
import { X } from 'lucide-react';
import { useId, useState } from 'react';
import { QueryEditor } from '@/app/_components/editor/query-editor';
import { IconButton } from '@/app/_components/ui/button';
import { WarningList } from '@/app/_components/ui/warning-list';
import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { ExploredTarget } from '@/common/metrics/explore';
import { isPromql } from '@/common/metrics/target-language';
import { type FunctionParameter, wrapped } from './target-text';

interface FunctionDoc {
  readonly name: string;
  readonly group: string;
  readonly description: string;
  readonly params: readonly FunctionParameter[];
}

interface TargetRowProps {
  readonly number: number;
  readonly target: string;
  readonly explored: ExploredTarget | undefined;
  readonly functions: Readonly<Record<string, FunctionDoc>>;
  readonly onChange: (target: string) => void;
  readonly onRemove: () => void;
}

const LINES_SHOWN_MAX = 24;

export function TargetRow(props: TargetRowProps) {
  const { number, target, explored, functions, onChange, onRemove } = props;
  const id = useId();
  const [text, setText] = useState(target);
  const take = () => {
    const wanted = text.trim();
    if (wanted === '') onRemove();
    else if (wanted !== target) onChange(wanted);
  };
  return (
    <div>
      <div className="flex items-start gap-1.5">
        <QueryEditor
          label={`Series ${number}`}
          describedBy={id}
          isInvalid={explored?.problem != null}
          className="flex-1"
          value={text}
          onChange={setText}
          onSubmit={take}
          onBlur={take}
        />
        {!isPromql(target) && (
          <FunctionPicker
            label={`Function for series ${number}`}
            functions={functions}
            onPick={(picked) => onChange(wrapped(target, picked))}
          />
        )}
        <IconButton label={`Remove series ${number}`} icon={X} onClick={onRemove} />
      </div>
      <p
        id={id}
        role="status"
        className={`mt-1 text-small [overflow-wrap:anywhere] empty:hidden ${explored?.problem == null ? 'text-ink-3' : 'text-critical'}`}
      >
        {explored === undefined ? '' : (explored.problem ?? foundWords(explored.found))}
      </p>
      <WarningList warnings={explored?.warnings ?? []} />
    </div>
  );
}

function foundWords(found: number): string {
  if (found === 0) return 'No matching series on these nodes.';
  if (found <= LINES_SHOWN_MAX) return found === 1 ? '' : formatPlural(found, 'line');
  return `${formatPlural(found, 'line')}; showing the highest ${LINES_SHOWN_MAX}. Aggregate them with a function such as averageSeries, or avg in PromQL.`;
}

interface FunctionPickerProps {
  readonly label: string;
  readonly functions: Readonly<Record<string, FunctionDoc>>;
  readonly onPick: (picked: FunctionDoc) => void;
}

/** A native select, which supports type-ahead and touch. */
function FunctionPicker({ label, functions, onPick }: FunctionPickerProps) {
  const groups = grouped(Object.values(functions), ({ group }) => group);
  return (
    <select
      aria-label={label}
      value=""
      onChange={({ target }) => {
        const picked = functions[target.value];
        if (picked !== undefined) onPick(picked);
      }}
      className="h-8 w-24 shrink-0 rounded-md border border-line-strong bg-surface px-2 text-ink-2 hover:border-ink-3 max-md:h-11 max-md:text-[16px]"
    >
      <option value="">ƒ apply</option>
      {[...groups].map(([group, members]) => (
        <optgroup key={group} label={group}>
          {members.map(({ name, description }) => (
            <option key={name} value={name} title={description}>
              {name}
            </option>
          ))}
        </optgroup>
      ))}
    </select>
  );
}
