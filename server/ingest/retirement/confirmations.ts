import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { RetirementStep } from '@/common/fleet/retirement';
import { type Capability, lacks } from '@/common/protocol/capabilities';
import { inBatches } from '@/server/patching/host-client';
import type { GeneratorNode } from '@/server/patching/patch-fleet-queries';

export interface Confirmations {
  readonly confirmed: number;
  /** Offline or too old, and therefore not asked. */
  readonly unasked: RetirementStep['pending'];
  /** Asked without success. */
  readonly failed: RetirementStep['pending'];
}

const WAIT_MS_MAX = 30_000;
const RETRY_MS = 1_000;
const REASON_LENGTH_MAX = 400;

export function pause(clock: Clock, durationMs: number): Promise<void> {
  return new Promise((resolve) => clock.after(durationMs, resolve));
}

/** Repeats a test. @returns whether it has passed in time */
export async function eventually(
  clock: Clock,
  test: () => Promise<boolean>,
  limitMs = WAIT_MS_MAX,
): Promise<boolean> {
  const endMs = clock.nowMs() + limitMs;
  while (!(await test())) {
    if (clock.nowMs() >= endMs) return false;
    await pause(clock, RETRY_MS);
  }
  return true;
}

interface ConfirmationRequest {
  readonly needed: Capability;
  /** @returns what a node still waits for, or an empty string */
  readonly ask: (nodeId: string) => Promise<string>;
  /** Added to the usual time limit. */
  readonly extraMs?: number;
}

export async function collectConfirmations(
  clock: Clock,
  nodes: readonly GeneratorNode[],
  { needed, ask, extraMs = 0 }: ConfirmationRequest,
): Promise<Confirmations> {
  const asked = nodes.filter(({ isGone, capabilities }) => !isGone && !lacks(capabilities, needed));
  const waiting = new Map(asked.map((node) => [node, '']));
  await eventually(
    clock,
    async () => {
      await inBatches([...waiting.keys()], async (node) => {
        const reason = await ask(node.id).catch(messageOf);
        if (reason === '') waiting.delete(node);
        else waiting.set(node, reason.slice(0, REASON_LENGTH_MAX));
      });
      return waiting.size === 0;
    },
    WAIT_MS_MAX + extraMs,
  );
  return {
    confirmed: asked.length - waiting.size,
    unasked: nodes
      .filter(({ isGone, capabilities }) => isGone || lacks(capabilities, needed))
      .map(({ name, isGone }) => ({
        name,
        reason: isGone ? 'it is offline' : 'its agent is too old',
      })),
    failed: [...waiting].map(([{ name }, reason]) => ({ name, reason })),
  };
}
