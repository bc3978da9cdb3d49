import type { JoinResponse } from '@/agent/cluster/cluster-api';
import type { Output } from '../output';

/** `Joining 192.0.2.7: OK, it told of 3 members.` */
export function joinText(seed: string, answer: JoinResponse, out: Output): string {
  const { joined, members, reason } = answer;
  if (!joined) return `Joining ${seed}: ${out.paint('red', 'FAILED')}, ${reason}`;
  const told = members === 1 ? 'one member' : `${members} members`;
  return `Joining ${seed}: ${out.paint('green', 'OK')}, found ${told}.`;
}
