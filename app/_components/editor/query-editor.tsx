'use client';
import { type ReactElement, useCallback } from 'react';
import { CodeEditor, type CodeEditorProps } from './code-editor';
import { useMetricNames } from './use-metric-names';

/** A query field with PromQL highlighting and completion. */
export function QueryEditor(props: Omit<CodeEditorProps, 'language'>): ReactElement {
  const names = useMetricNames();
  const language = useCallback(
    async () => (await import('./promql-language')).promqlLanguage(names),
    [names],
  );
  return <CodeEditor isDeferred {...props} language={language} />;
}
