import type { JoinResponse } from '@/agent/cluster/cluster-api';
import type { Output } from '../output';

/** Formats the result of joining one seed. */
export function joinText(seed: string, answer: JoinResponse, out: Output): string {
  const { joined, members, reason } = answer;
  if (!joined) return `Joining ${seed}: ${out.paint('red', 'FAILED')}, ${reason}`;
  const countText = members === 1 ? 'one member' : `${members} members`;
  return `Joining ${seed}: ${out.paint('green', 'OK')}, found ${countText}.`;
}
