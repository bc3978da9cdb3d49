'use client';
import { type ReactElement, useCallback } from 'react';
import { CodeEditor, type CodeEditorProps } from '@/app/_components/editor/code-editor';
import { useMetricNames } from '@/app/_components/editor/use-metric-names';
import { useExpressionNames } from '@/app/_components/expression/use-expression-names';
import { useFunctions } from '@/app/_components/expression/use-functions';
import type { FunctionDoc } from '@/common/expression/function-table';
import { packOf } from './use-inherited';

interface FileTextProps extends Omit<CodeEditorProps, 'language' | 'isFile'> {
  readonly path: string;
  /** The built-in functions, for completion. */
  readonly functions?: readonly FunctionDoc[];
  /** The node whose paths and functions are completed. */
  readonly nodeId?: string | undefined;
}

const NO_FUNCTIONS: readonly FunctionDoc[] = [];

/** The editor for a pack file, with the language that its path implies. */
export function FileText(props: FileTextProps): ReactElement {
  const { path, functions = NO_FUNCTIONS, nodeId, ...editor } = props;
  const names = useExpressionNames(useFunctions(functions, nodeId), nodeId, packOf(path));
  const metrics = useMetricNames();
  const language = useCallback(async () => {
    if (path.endsWith('.tpl') || path.includes('/generators/templates/'))
      return (await import('./template-language')).templateLanguage(names);
    if (path.endsWith('.md')) return [];
    return (await import('./yaml-language')).yamlLanguage(path, names, metrics);
  }, [path, names, metrics]);
  return <CodeEditor isFile {...editor} language={language} />;
}
