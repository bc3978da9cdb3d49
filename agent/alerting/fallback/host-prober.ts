import { STREAM_FAILURES } from '@/agent/cluster/gossip/stream-failure';
import type { PeerRpc } from '@/agent/cluster/peer-rpc';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { isOnlyAgentDown } from '@/common/fleet/agent-stop';
import type { MemberView } from '@/common/fleet/member';
import { ALERTS } from './alert-peer-protocol';

const PROBE_EVERY_MS = 10_000;

interface Probed {
  dueMs: number;
  isHostUp: boolean;
}

/**
 * Checks that the host of a stopped agent still refuses connections. A host that shuts down also
 * refuses them, but only for its last seconds.
 */
export class HostProber {
  readonly #clock: Clock;
  readonly #rpc: () => PeerRpc | undefined;
  readonly #probed = new Map<string, Probed>();

  constructor(clock: Clock, rpc: () => PeerRpc | undefined) {
    this.#clock = clock;
    this.#rpc = rpc;
  }

  /** Returns the latest finding, and starts another probe if one is due. */
  isAgentStopped({ metadata, state, accusations }: MemberView): boolean {
    if (state !== 'dead' || !isOnlyAgentDown(accusations)) {
      this.#probed.delete(metadata.id);
      return false;
    }
    const probed = this.#probed.get(metadata.id) ?? { dueMs: 0, isHostUp: true };
    this.#probed.set(metadata.id, probed);
    if (probed.isHostUp && probed.dueMs <= this.#clock.nowMs()) {
      probed.dueMs = this.#clock.nowMs() + PROBE_EVERY_MS;
      this.#rpc()
        ?.send(metadata, ALERTS, { kind: 'ask' })
        .catch((error: unknown) => {
          const { timeout, unreachable } = STREAM_FAILURES;
          if ([timeout, unreachable].some((text) => messageOf(error).includes(text)))
            probed.isHostUp = false;
        });
    }
    return probed.isHostUp;
  }
}
