'use client';
import { useState } from 'react';
import { FunctionDoc } from '@/app/_components/function-doc';
import type { FunctionDoc as Doc } from '@/common/expression/function-table';
import { ExpressionInput } from './expression-input';
import { completionInFile, functionAt } from './prepare-completion';
import { useFunctions } from './use-functions';
import { useSuggestions } from './use-suggestions';

interface FileTextFieldProps {
  readonly label: string;
  /** File path, such as `linux/checks/memory.yaml`. */
  readonly path: string;
  readonly value: string;
  readonly disabled: boolean;
  readonly onChange: (value: string) => void;
  /** Built-in functions. */
  readonly functions: readonly Doc[];
  /** The node used for collector completion, if any. */
  readonly nodeId: string | undefined;
}

/** Pack file editor with completion for collector paths, parameters and functions. */
export function FileTextField({
  label,
  path,
  value,
  disabled,
  onChange,
  ...known
}: FileTextFieldProps) {
  const [caret, setCaret] = useState(0);
  const functions = useFunctions(known.functions, known.nodeId);
  const [pack = ''] = path.split('/', 1);
  const writing = completionInFile(value, caret);
  const found = useSuggestions({ nodeId: known.nodeId, pack, functions, writing });
  const line = value.slice(value.lastIndexOf('\n', caret - 1) + 1, caret);
  const doc = functionAt(functions, line, line.length);
  return (
    <div className="relative flex flex-col gap-1.5">
      <ExpressionInput
        value={value}
        onChange={onChange}
        caret={caret}
        onCaret={setCaret}
        offers={found}
        find={completionInFile}
        label={label}
        area={{ name: 'text', rows: 16, disabled, className: 'py-1.5' }}
      />
      {doc !== undefined && (
        <div className="rounded-md border border-line p-3">
          <FunctionDoc doc={doc} />
        </div>
      )}
    </div>
  );
}
