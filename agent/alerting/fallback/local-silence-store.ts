import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Silence } from '@/common/alerting/silence';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { AlertFile } from './alert-file';
import {
  endMsOf,
  LOCAL_SILENCES_MAX,
  type LocalSilence,
  localSilence,
  silenceOf,
} from './local-silence';

const stored = z.record(z.string(), z.array(localSilence));

export interface LocalSilenceStoreDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly dataDirectory: string;
}

/**
 * Silences created without a server, stored in `alerts/silences.json` so that they survive a
 * restart of the node or the notifier.
 */
export class LocalSilenceStore {
  readonly #clock: Clock;
  readonly #file: AlertFile<Readonly<Record<string, readonly LocalSilence[]>>>;
  /** By node. */
  readonly #silences: Map<string, readonly LocalSilence[]>;

  constructor({ clock, log, dataDirectory }: LocalSilenceStoreDeps) {
    this.#clock = clock;
    this.#file = new AlertFile<Readonly<Record<string, readonly LocalSilence[]>>>(
      dataDirectory,
      'silences.json',
      stored,
      log,
    );
    this.#silences = new Map(Object.entries(this.#file.read() ?? {}));
  }

  /** The nodes that have silences. */
  get nodeIds(): readonly string[] {
    return [...this.#silences.keys()];
  }

  /** The node's unexpired silences. */
  of(nodeId: string): readonly LocalSilence[] {
    const nowMs = this.#clock.wallMs();
    return (this.#silences.get(nodeId) ?? []).filter((one) => endMsOf(one) > nowMs);
  }

  /** The silences of these nodes, in the notifier's format. */
  all(nodes: readonly { readonly id: string; readonly name: string }[]): readonly Silence[] {
    return nodes.flatMap((node) => this.of(node.id).map((one) => silenceOf(one, node)));
  }

  /** @throws {AppError} CONFLICT if the limit is reached */
  add(nodeId: string, request: Pick<LocalSilence, 'kind' | 'reason' | 'durationMs'>): LocalSilence {
    const before = this.of(nodeId);
    if (before.length >= LOCAL_SILENCES_MAX) {
      const text = `This node has reached the limit of ${LOCAL_SILENCES_MAX} silences. Expire one first.`;
      throw new AppError('CONFLICT', text);
    }
    const { kind, reason, durationMs } = request;
    const startsMs = this.#clock.wallMs();
    const added = { id: randomUUID(), kind, reason, startsMs, durationMs };
    this.replace(nodeId, [...before, added]);
    return added;
  }

  /** @returns the number of silences ended: one, or all of the node's */
  end(nodeId: string, id?: string): number {
    const before = this.of(nodeId);
    const left = before.filter((one) => id !== undefined && one.id !== id);
    this.replace(nodeId, left);
    return before.length - left.length;
  }

  /** Drops other nodes' silences, which now come from elsewhere. */
  keepOnly(nodeId: string): void {
    for (const id of [...this.#silences.keys()]) if (id !== nodeId) this.replace(id, []);
  }

  /** Replaces all of the node's silences. */
  replace(nodeId: string, silences: readonly LocalSilence[]): void {
    if (JSON.stringify(silences) === JSON.stringify(this.#silences.get(nodeId) ?? [])) return;
    if (silences.length === 0) this.#silences.delete(nodeId);
    else this.#silences.set(nodeId, silences);
    this.#file.write(Object.fromEntries(this.#silences));
  }
}
