'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useTRPCClient } from '@/app/_lib/trpc';

export interface EvaluationRequest {
  readonly nodeId: string;
  readonly expression: string;
  readonly pack: string;
}

const FOLLOW_MS = 3_000;

/**
 * Evaluates an expression on a node, once or repeatedly, and only on user request.
 * @param turn incremented per request, so that the same expression can be rerun
 */
export function useEvaluation(
  asked: EvaluationRequest | undefined,
  turn: number,
  follows: boolean,
) {
  const client = useTRPCClient();
  return useQuery({
    queryKey: ['lab', asked, turn],
    queryFn: ({ signal }) => client.lab.evaluate.mutate(asked ?? NOTHING, { signal }),
    enabled: asked !== undefined,
    placeholderData: keepPreviousData,
    refetchInterval: follows ? FOLLOW_MS : false,
    refetchOnWindowFocus: false,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    retry: false,
  });
}

/** Placeholder that is never sent: the query is disabled without a request. */
const NOTHING: EvaluationRequest = { nodeId: '', expression: '', pack: '' };
