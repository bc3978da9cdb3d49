'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { apiClient } from '@/app/_lib/api-client';
import { delay } from './delay';
import { type DraftProblem, draftProblems } from './draft-problems';
import type { Workspace } from './use-workspace';

export interface Validation {
  /** While a validation runs, those of the previous one. */
  readonly problems: readonly DraftProblem[];
  /** The server would refuse the draft as it is now. */
  readonly isRefused: boolean;
  readonly status: string;
}

const TYPING_MS = 600;
const RETRY_MS = 5_000;
const NONE: readonly DraftProblem[] = [];

/** Validates a draft as a node would, after each pause in typing. */
export function useValidation({ draft, pending }: Workspace): Validation {
  const isEmpty = pending.length === 0;
  const { data, error, isPlaceholderData } = useQuery({
    queryKey: ['pack-draft-validation', draft],
    async queryFn({ signal }) {
      await delay(TYPING_MS);
      signal.throwIfAborted();
      const result = await apiClient().packs.check.mutate(draft);
      return { ...result, problems: await draftProblems(pending, result) };
    },
    enabled: !isEmpty,
    placeholderData: keepPreviousData,
    gcTime: 0,
    retry: false,
    refetchInterval: ({ state }) => state.error !== null && RETRY_MS,
  });
  if (isEmpty) return { problems: NONE, isRefused: false, status: '' };
  if (error !== null)
    return { problems: NONE, isRefused: false, status: `Not validated. ${error.message}` };
  if (data === undefined || isPlaceholderData)
    return { problems: data?.problems ?? NONE, isRefused: false, status: 'Validating…' };
  const { problems, faults, by } = data;
  const isValid = problems.every(({ severity }) => severity !== 'error');
  const validator = by === null ? 'the server. No node is responding' : by;
  return {
    problems,
    isRefused: by === null && faults.length > 0,
    status: isValid ? `No errors. Validated by ${validator}.` : '',
  };
}
