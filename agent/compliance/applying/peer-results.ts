import { z } from 'zod';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import type { Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { machineText } from '@/common/base/machine-text';

const TOPIC = 'run-result';
const PARALLEL_MAX = 16;
/** After this time, a member that does not respond counts as down. */
const SILENT_MS_MAX = 2 * MINUTE_MS;
/** A member's silence counts only while this host keeps asking. */
const ASKED_MS_MAX = 15 * MINUTE_MS;

/** It has no reason, because only the host that ran a command may show its output. */
const seenResult = z.union([
  z.literal('succeeded'),
  z.object({ is: z.enum(['failed', 'lost']), attempt: z.int().min(1), host: machineText(256) }),
]);
export type SeenResult = z.output<typeof seenResult>;

const response = z.object({ result: seenResult.nullable() });

export type RunPeers = Pick<ZonePeers, 'selfId' | 'alive' | 'serve' | 'request'>;

export interface PeerResultsDeps {
  readonly clock: Clock;
  readonly peers: RunPeers;
  /** What this host has stored for a run. */
  resultOf(key: string): SeenResult | undefined;
}

export interface PeerResponses {
  /** A success, or else the latest attempt. */
  readonly result: SeenResult | undefined;
  /** The names of the members whose response is still expected. */
  readonly awaited: readonly string[];
}

/** Asks a zone's hosts what they have seen of a run, because Raft can lose or evict its record. */
export class PeerResults {
  readonly #deps: PeerResultsDeps;
  /** By member ID. */
  readonly #silences = new Map<string, { sinceMs: number; askedMs: number }>();

  constructor(deps: PeerResultsDeps) {
    this.#deps = deps;
    deps.peers.serve(TOPIC, (_, key) =>
      typeof key === 'string'
        ? { result: seenResult.safeParse(deps.resultOf(key)).data ?? null }
        : undefined,
    );
  }

  async ask(key: string): Promise<PeerResponses> {
    const { peers } = this.#deps;
    // Agents before 0.5.0 have no such runs.
    const members = peers
      .alive()
      .filter(({ id, agentVersion }) => id !== peers.selfId && !/^0\.[1-4]\./.test(agentVersion));
    const results: SeenResult[] = [];
    const awaited: string[] = [];
    await mapConcurrently(PARALLEL_MAX, members, async ({ id, name }) => {
      const body = await peers.request(id, TOPIC, key).catch(() => undefined);
      const { data } = response.safeParse(body);
      if (data?.result) results.push(data.result);
      if (data !== undefined) this.#silences.delete(id);
      else if (this.#recordSilence(id) < SILENT_MS_MAX) awaited.push(name);
    });
    const [result] = results.sort((one, other) => rankOf(other) - rankOf(one));
    return { result, awaited: awaited.sort() };
  }

  /** @returns how long the member has not responded */
  #recordSilence(id: string): number {
    const nowMs = this.#deps.clock.nowMs();
    const known = this.#silences.get(id);
    const sinceMs = known && nowMs - known.askedMs < ASKED_MS_MAX ? known.sinceMs : nowMs;
    this.#silences.set(id, { sinceMs, askedMs: nowMs });
    return nowMs - sinceMs;
  }
}

/** A failure says more about an attempt than a missing result does. */
function rankOf(result: SeenResult): number {
  if (result === 'succeeded') return Number.MAX_SAFE_INTEGER;
  return result.attempt * 2 + Number(result.is === 'failed');
}
