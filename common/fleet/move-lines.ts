import { formatPlural } from '@/common/base/format';
import type { MovePreview, RaftMoveEffect, ServiceMoveEffect } from './zone-move';

export interface MoveLine {
  readonly kind: 'critical' | 'warning' | 'ok';
  readonly text: string;
}

const KINDS: readonly MoveLine['kind'][] = ['critical', 'warning', 'ok'];

/** The effects of a move, worst first. */
export function moveLines(preview: MovePreview): MoveLine[] {
  const { from, to, targetHasGossip, isLive, raft, services } = preview;
  if (preview.warning) return [{ kind: 'critical', text: preview.warning }];
  const lines = [raftLine(raft, from), ...services.map((service) => serviceLine(service, from))];
  if (!targetHasGossip) {
    const text = `Gossip is off in ${to}. No peer will monitor this node or discover its services, and it cannot report through a relay.`;
    lines.push({ kind: 'warning', text });
  }
  if (!isLive) {
    const text = `This node is not reporting. It leaves ${from} only when it reconnects.`;
    lines.push({ kind: 'warning', text });
  }
  return worstFirst(lines);
}

export function worstFirst(lines: readonly MoveLine[]): MoveLine[] {
  return KINDS.flatMap((kind) => lines.filter((line) => line.kind === kind));
}

const OUTCOMES: Readonly<Record<RaftMoveEffect['outcome'], string>> = {
  replaced: 'Another node replaces this Raft voter.',
  removed: 'This node leaves the Raft voters.',
  stays: 'This node cannot leave the Raft voters, and will count as failed.',
};

export function raftLine(raft: MovePreview['raft'], zone: string): MoveLine {
  if (raft === null) return { kind: 'ok', text: 'This node is not a Raft voter.' };
  if (raft === 'unknown') {
    const text = `This node may be a Raft voter in ${zone}. No agent reported the cluster’s status, so the effect on the quorum is unknown.`;
    return { kind: 'warning', text };
  }
  const { outcome, votersAfter, failureToleranceAfter: tolerance } = raft;
  if (tolerance < 0) {
    const text = `${OUTCOMES[outcome]} Zone ${zone} will have no quorum, so locks and jobs that run once per zone stop.`;
    return { kind: 'critical', text };
  }
  const failures = tolerance === 0 ? 'no failure' : formatPlural(tolerance, 'failure');
  return {
    kind: tolerance === 0 || outcome === 'stays' ? 'warning' : 'ok',
    text: `${OUTCOMES[outcome]} Zone ${zone} will have ${formatPlural(votersAfter, 'voter')} and tolerate ${failures}.`,
  };
}

export function serviceLine(
  { id, isPassing, otherPassing }: ServiceMoveEffect,
  zone: string,
): MoveLine {
  // The service that a pack declares has the ID `PACK.service`.
  const name = id.replace(/\.service$/, '');
  if (otherPassing > 0) {
    const members = formatPlural(otherPassing, 'healthy member');
    return { kind: 'ok', text: `Service ${name} keeps ${members} in the zone ${zone}.` };
  }
  return isPassing
    ? {
        kind: 'critical',
        text: `Service ${name} loses its last healthy member in the zone ${zone}.`,
      }
    : {
        kind: 'warning',
        text: `Service ${name} already has no healthy member in the zone ${zone}.`,
      };
}
