import { nodeSettingsPath, saveNodeSettings } from '@/agent/packs/node-settings-file';
import type { PackStore } from '@/agent/packs/pack-store';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hashOfText } from '@/common/node/text-hash';
import {
  differencesOf,
  GLOBAL_SCOPE,
  levelOfScope,
  type PushedLevel,
  scopeOfZone,
} from '@/common/packs/pack-revision';
import type { NodeSettings } from '@/common/packs/parameters/node-settings';
import { isOverridesPath } from '@/common/packs/parameters/parameter-overrides';
import {
  FILES_REQUESTED_MAX,
  nodeDeployments,
  type PackDeployment,
  type PackDeployments,
  type PacksApplied,
  type ScopeApplied,
  type SignedPackDeployment,
  UNDONE_MAX,
} from '@/common/protocol/pack-deployments';
import type { PackFollower, PackServer } from '../pack-follower';
import { RejectedDeployments } from './rejected-deployments';
import { noticingReplaced, ReplacedRevision } from './replaced-revision';
import { type Activation, RevisionFolder } from './revision-folder';
import type { RolledBackRevision } from './rolled-back-revision';
import { type ActiveDeployment, hasSameFiles, verifiedDeployment } from './verify-deployment';

export interface PushedPacksDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The revisions directory. */
  readonly directory: string;
  readonly packs: Pick<PackStore, 'change' | 'validateRevision'>;
  /** Fingerprints of the currently trusted server keys. */
  readonly pins: () => readonly string[];
  /** Drains the host if reverting them would interrupt a service. Never rejects. */
  readonly prepareUndo?: (undone: RolledBackRevision) => Promise<void>;
  /** Reverts the changes of a revision's rules. Never rejects. */
  readonly undo: (undone: RolledBackRevision) => Promise<void>;
}

/** The retry delay after a full disk or a broken connection. */
const RETRY_MS = 30_000;
/** The time limit for a peer to transfer all that it offered. */
const OFFER_MS_MAX = 60_000;
const LEVELS: readonly PushedLevel[] = ['global', 'zone'];
const REPORTED_ERRORS_MAX = 3;

interface Wanted {
  readonly scope: string;
  readonly level: PushedLevel;
  readonly signed: SignedPackDeployment;
  /** Received from a peer. */
  readonly isHandedOn: boolean;
}

interface Received {
  readonly said: unknown;
  readonly server: PackServer;
}

/**
 * Applies deployments to the server-managed levels. A revision is applied completely, or the
 * previous one stays. Deployments run in sequence, and only the latest queued one is applied.
 */
export class PushedPacks implements PackFollower {
  readonly #deps: PushedPacksDeps;
  readonly #folders: Readonly<Record<PushedLevel, RevisionFolder>>;
  readonly #applied = new Map<PushedLevel, ScopeApplied>();
  readonly #refused: RejectedDeployments;
  #next: Received | undefined;
  /** Per level, the last revision whose files the server no longer offered. */
  readonly #missed = new Map<PushedLevel, number>();
  /** Aborts a transfer from a peer. */
  #offer: AbortController | undefined;
  #working = false;
  #retry: Cancel | undefined;
  #listener: ((applied: PacksApplied) => void) | undefined;

  constructor(deps: PushedPacksDeps) {
    this.#deps = deps;
    const { directory, clock } = deps;
    this.#refused = new RejectedDeployments(clock);
    this.#folders = {
      global: new RevisionFolder(directory, 'global'),
      zone: new RevisionFolder(directory, 'zone'),
    };
    for (const level of LEVELS) this.#clean(this.#folders[level]);
  }

  take(payload: unknown, server: PackServer): void {
    this.#retry?.();
    this.#next = { said: payload, server };
    this.#offer?.abort(new AppError('BUSY', 'The server is reachable again.'));
    if (!this.#working) void this.#work();
  }

  onApplied(listener: (applied: PacksApplied) => void): Cancel {
    this.#listener = listener;
    return () => {
      if (this.#listener === listener) this.#listener = undefined;
    };
  }

  /** Whether a deployment is being applied. */
  get isWorking(): boolean {
    return this.#working;
  }

  /** The active revision of each level; 0 for none. */
  running(): Readonly<Record<'global' | 'own', number>> {
    const of = (level: PushedLevel) => this.#folders[level].running()?.order.revision ?? 0;
    return { global: of('global'), own: of('zone') };
  }

  /** Whether an active revision came through a wave, and its rollout has not ended. */
  isInWave(): boolean {
    return LEVELS.some((level) => {
      const order = this.#folders[level].running()?.order;
      return order !== undefined && order.isForAll !== true;
    });
  }

  /** Hashes of deployments that peers need not offer again. */
  refused(): readonly string[] {
    return this.#refused.hashes();
  }

  /**
   * Applies a peer's active deployments. The server takes priority: it does not wait for the peer,
   * and rejections here are not reported to it.
   */
  async offer({ zone, global, own }: PackDeployments, peer: PackServer): Promise<void> {
    if (this.#working) return;
    this.#working = true;
    const offer = new AbortController();
    this.#offer = offer;
    const cancel = this.#deps.clock.after(OFFER_MS_MAX, () => {
      offer.abort(new AppError('UNREACHABLE', 'The peer timed out.'));
    });
    const source = abortableSource(peer, offer.signal);
    const offered = [[GLOBAL_SCOPE, global] as const, [scopeOfZone(zone), own] as const];
    for (const [scope, signed] of offered) {
      if (signed === null || this.#refused.has(signed)) continue;
      await this.#takeOffered(scope, signed, source);
    }
    cancel();
    this.#offer = undefined;
    await this.#work();
  }

  async #takeOffered(scope: string, signed: SignedPackDeployment, peer: PackServer): Promise<void> {
    const level = levelOfScope(scope);
    const folder = this.#folders[level];
    try {
      await this.#install(folder, { scope, level, signed, isHandedOn: true }, peer);
      await this.#undo(folder);
      const revision = folder.running()?.order.revision ?? 0;
      this.#applied.set(level, { scope, revision, refused: 0, reason: '' });
    } catch (error) {
      const reason = messageOf(error);
      this.#deps.log.warn('peer packs rejected', { scope, reason });
      if (!isOfPeer(error)) this.#refused.add(signed);
    }
  }

  async #work(): Promise<void> {
    this.#working = true;
    for (let next = this.#next; next !== undefined; next = this.#next) {
      this.#next = undefined;
      await this.#follow(next);
    }
    this.#working = false;
  }

  async #follow({ said, server }: Received): Promise<void> {
    const read = nodeDeployments.safeParse(said);
    if (!read.success) {
      this.#deps.log.error('invalid packs from the server', { reason: read.error.message });
      return;
    }
    const { zone, global, own, node } = read.data;
    // Saved first, so that a revision and the secrets for its targets are loaded together.
    const saved = this.#saveSettings(node);
    const isDone = [
      await this.#followLevel('global', global, server),
      await this.#followLevel(scopeOfZone(zone), own, server),
    ];
    const reason = saved.failure || (saved.needsLoad ? await this.#reload() : '');
    const status = this.#applied.get('global');
    if (status?.reason === '')
      this.#applied.set('global', { ...status, reason: reason.slice(0, 1_024) });
    this.#listener?.({ scopes: [...this.#applied.values()] });
    // A retry would bring back a deployment that has been replaced meanwhile.
    if ((isDone.every(Boolean) && reason === '') || this.#next !== undefined) return;
    this.#retry = this.#deps.clock.after(RETRY_MS, () => {
      if (this.#listener !== undefined) this.take(said, server);
    });
  }

  #saveSettings(node: NodeSettings | undefined): { needsLoad: boolean; failure: string } {
    try {
      const changed = node && saveNodeSettings(nodeSettingsPath(this.#deps.directory), node);
      const selectsValues =
        changed === 'identity' &&
        this.#folders.global.running()?.order.files.some(({ path }) => isOverridesPath(path));
      return { needsLoad: changed === 'secrets' || selectsValues === true, failure: '' };
    } catch (error) {
      return { needsLoad: false, failure: messageOf(error) };
    }
  }

  /** @returns the error; empty on success */
  #reload(): Promise<string> {
    return this.#deps.packs.change(() => undefined).then(() => '', messageOf);
  }

  /** @returns true if no retry is needed */
  async #followLevel(
    scope: string,
    signed: SignedPackDeployment | null,
    server: PackServer,
  ): Promise<boolean> {
    const level = levelOfScope(scope);
    const folder = this.#folders[level];
    let wanted = 0;
    let reason = '';
    let isDone = true;
    try {
      await this.#undo(folder);
      // Drop the packs of a zone that this node has left.
      const before = folder.running();
      if (before !== undefined && before.order.scope !== scope) {
        await this.#deps.packs.change(() => folder.drop());
      }
      if (signed !== null) {
        wanted = claimedRevision(signed);
        await this.#install(
          folder,
          { scope, level, signed, isHandedOn: false },
          noticingReplaced(server),
        );
        await this.#undo(folder);
      }
    } catch (error) {
      ({ reason, isDone } = this.#failureOf(error, scope, wanted));
    }
    const revision = folder.running()?.order.revision ?? 0;
    // A retry is not a rejection, which would roll back all nodes.
    const refused = isDone && reason !== '' ? Math.max(1, wanted) : 0;
    this.#applied.set(level, { scope, revision, refused, reason });
    return isDone;
  }

  #failureOf(error: unknown, scope: string, revision: number): { reason: string; isDone: boolean } {
    const level = levelOfScope(scope);
    // The newer deployment is on its way.
    if (error instanceof ReplacedRevision && this.#missed.get(level) !== revision) {
      this.#missed.set(level, revision);
      return { reason: '', isDone: false };
    }
    const reason = messageOf(error).slice(0, 1_024);
    this.#deps.log.warn('server packs rejected', { scope, revision, reason });
    return { reason, isDone: AppError.is(error) && !['UNREACHABLE', 'BUSY'].includes(error.code) };
  }

  async #install(
    folder: RevisionFolder,
    { scope, level, signed, isHandedOn }: Wanted,
    source: PackServer,
  ): Promise<void> {
    const { pins, packs, log, clock } = this.#deps;
    const running = folder.running();
    const around = { pins: pins(), scope, nowMs: source.nowMs(), running, isHandedOn };
    const order = verifiedDeployment(signed, around);
    const isSame =
      running !== undefined &&
      running.order.revision === order.revision &&
      around.pins.includes(running.keyId) &&
      hasSameFiles(running.order, order);
    if (isSame && folder.isWhole(order)) {
      if (folder.signed()?.text !== signed.text) folder.renew(signed);
      return;
    }
    const texts = await fetchFiles(order, folder, source);
    const before = running
      ? [...folder.earlier(), { revision: running.order.revision, sinceMs: running.sinceMs }]
      : [];
    const undone = running && undoneBy(order, running, before);
    const earlier = undone === undefined ? before.slice(-UNDONE_MAX) : [];
    const nowMs = clock.wallMs();
    const staged = await folder.stage({ signed, order, undone, earlier, nowMs }, texts);
    try {
      const faults = packs.validateRevision(level, staged);
      if (faults.length > 0)
        throw new AppError('INVALID', faults.slice(0, REPORTED_ERRORS_MAX).join(' '));
      // Before the switch, because the restored rules must not run ahead of the undo.
      if (undone !== undefined) await this.#deps.prepareUndo?.(undone);
      await packs.change(() => folder.use(staged));
    } finally {
      this.#clean(folder);
    }
    log.info('server packs applied', { scope, revision: order.revision });
  }

  /** An interrupted agent resumes this when it reconnects. */
  async #undo(folder: RevisionFolder): Promise<void> {
    const undone = folder.undone();
    if (undone === undefined) return;
    await this.#deps.undo(undone);
    folder.forgetUndone();
  }

  /** A failed cleanup only wastes space. */
  #clean(folder: RevisionFolder): void {
    try {
      folder.clean();
    } catch (error) {
      this.#deps.log.warn('failed to remove previous packs', { reason: messageOf(error) });
    }
  }
}

/**
 * The peer did not respond or altered a file. Another peer may deliver the same deployment
 * correctly.
 */
function isOfPeer(error: unknown): boolean {
  return AppError.is(error) && ['UNREACHABLE', 'BUSY', 'CONFLICT'].includes(error.code);
}

/**
 * The active revision, if the server has rolled it back. An unrelated edit gives a rollout a new
 * number, so its changes may have begun under an earlier one.
 */
function undoneBy(
  { scope, undone = [], files }: PackDeployment,
  { order: running, sinceMs: activeMs }: ActiveDeployment,
  before: readonly Activation[],
): RolledBackRevision | undefined {
  const { revision } = running;
  if (!undone.includes(revision)) return undefined;
  const lastKept = before.findLastIndex((one) => !undone.includes(one.revision));
  const sinceMs = before[lastKept + 1]?.sinceMs ?? activeMs;
  const packs = differencesOf(running.files, files).map(({ path }) => path.split('/', 1).join());
  return { scope, revision, sinceMs, packs: [...new Set(packs)] };
}

/** The unverified revision number, for the rejection message. */
function claimedRevision({ text }: SignedPackDeployment): number {
  const [, revisionText = '0'] = /"revision":(\d{1,9})\b/.exec(text) ?? [];
  return Number(revisionText);
}

/** Wraps a source so that aborting `signal` rejects pending calls with its reason. */
function abortableSource(source: PackServer, signal: AbortSignal): PackServer {
  const ended = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  // The signal may abort while no call is pending.
  ended.catch(() => undefined);
  return {
    nowMs: () => source.nowMs(),
    texts: async (hashes) => {
      signal.throwIfAborted();
      return Promise.race([source.texts(hashes), ended]);
    },
  };
}

/**
 * The contents of a revision's files, by hash. Fetches only missing files, and fails unless all
 * match their signed hashes.
 * @throws {AppError} UNREACHABLE without a response; CONFLICT for a hash mismatch
 */
async function fetchFiles(
  { files }: PackDeployment,
  folder: Pick<RevisionFolder, 'textOf'>,
  source: Pick<PackServer, 'texts'>,
): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const { path, sha256 } of files) {
    const known = await folder.textOf(path, sha256);
    if (known !== undefined) texts.set(sha256, known);
  }
  const missing = [...new Set(files.map(({ sha256 }) => sha256))].filter(
    (hash) => !texts.has(hash),
  );
  while (missing.length > 0) {
    const fetched = await source.texts(missing.slice(0, FILES_REQUESTED_MAX));
    if (fetched.length === 0) throw new AppError('UNREACHABLE', 'No source provided the files.');
    for (const [index, hash] of missing.splice(0, fetched.length).entries()) {
      const text = fetched[index] ?? '';
      if (hashOfText(text) !== hash) {
        throw new AppError('CONFLICT', 'A file does not match its signed hash.');
      }
      texts.set(hash, text);
    }
  }
  return texts;
}
