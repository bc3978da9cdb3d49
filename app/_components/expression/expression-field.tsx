'use client';
import { ExpressionInput } from './expression-input';
import type { ExpressionInputOptions } from './use-expression-input';

/** Expression editor with path and function completion. Enter evaluates. */
export function ExpressionField(props: ExpressionInputOptions) {
  const area = {
    'data-filter': true,
    rows: 3,
    placeholder: '{{collector.memory.phys_used}} > 90',
    className: 'py-2',
  };
  return (
    <div className="relative flex flex-col gap-1.5">
      <ExpressionInput {...props} label="Expression" area={area} />
    </div>
  );
}
