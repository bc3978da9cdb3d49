'use client';
import { type ReactElement, useCallback } from 'react';
import { CodeEditor, type CodeEditorProps } from '@/app/_components/editor/code-editor';
import type { ExpressionNames } from '@/app/_components/expression/use-expression-names';

interface ExpressionFieldProps
  extends Pick<CodeEditorProps, 'value' | 'onChange' | 'onCaret' | 'onSubmit'> {
  readonly names: ExpressionNames;
}

/** Expression editor with path and function completion. Enter evaluates. */
export function ExpressionField({ names, ...editor }: ExpressionFieldProps): ReactElement {
  const language = useCallback(
    async () =>
      (await import('@/app/_components/editor/expression-language')).expressionLanguage(names),
    [names],
  );
  return (
    <div className="flex flex-col gap-1.5">
      <p aria-hidden className="font-medium">
        Expression
      </p>
      <CodeEditor
        {...editor}
        isPageFilter
        label="Expression"
        placeholder="{{collector.memory.phys_used}} > 90"
        language={language}
        className="[&_:is(textarea,.cm-content)]:min-h-18!"
      />
    </div>
  );
}
