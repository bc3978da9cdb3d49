import { useQuery } from '@tanstack/react-query';
import { useTRPC } from '@/app/_lib/trpc';
import type { RolloutView } from '@/common/packs/rollout';
import { RolloutBoard } from './rollout-board';

interface LastRolloutProps {
  readonly scope: string;
  readonly first: readonly RolloutView[];
  readonly mayChange: boolean;
}

/** Matches the server's node polling interval. */
const REFRESH_MS = 2_000;

/** The current or most recent rollout, updated live. */
export function LastRollout({ scope, first, mayChange }: LastRolloutProps) {
  const { rollouts } = useTRPC();
  const live = { initialData: [...first], refetchInterval: REFRESH_MS };
  const { data, refetch } = useQuery(rollouts.list.queryOptions({ scope }, live));
  const [last] = data;
  if (last === undefined) return null;
  return <RolloutBoard rollout={last} mayChange={mayChange} onChange={() => void refetch()} />;
}
