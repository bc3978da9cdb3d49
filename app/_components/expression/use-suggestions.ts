'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { FunctionDoc } from '@/common/expression/function-table';
import {
  type CompletionContext,
  functionSuggestions,
  pathSuggestions,
  type Suggestion,
} from './prepare-completion';

interface SuggestionQuery {
  readonly nodeId: string | undefined;
  readonly pack: string;
  readonly functions: readonly FunctionDoc[];
  /** The completion context at the caret. */
  readonly writing: CompletionContext | undefined;
}

const LENGTH_MAX = 200;

/** Suggestions at the caret. Functions are completed locally and paths by the node. */
export function useSuggestions(wanted: SuggestionQuery): readonly Suggestion[] {
  const { nodeId = '', pack, functions, writing } = wanted;
  const isPath = writing?.is === 'path';
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.lab.complete.queryOptions(
      { nodeId, text: isPath ? writing.text.slice(0, LENGTH_MAX) : '', pack },
      {
        enabled: isPath && nodeId !== '',
        placeholderData: keepPreviousData,
        retry: false,
        staleTime: 10_000,
      },
    ),
  );
  const notes = useNotes(nodeId, isPath);
  if (writing === undefined) return [];
  return isPath
    ? pathSuggestions(data ?? [], writing.text, notes)
    : functionSuggestions(functions, writing.text);
}

/** Help text for a node's series, keyed by expression path. */
function useNotes(nodeId: string, isWanted: boolean): ReadonlyMap<string, string> {
  const trpc = useTRPC();
  const { data } = useQuery(
    trpc.metrics.rows.queryOptions(
      { nodeId },
      { enabled: isWanted && nodeId !== '', retry: false, staleTime: Number.POSITIVE_INFINITY },
    ),
  );
  return useMemo(
    () => new Map(data?.map(({ path, help }) => [`collector.${path}`, help] as const)),
    [data],
  );
}
