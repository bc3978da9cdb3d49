import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { packLocations, pushedDirectory } from '@/agent/packs/pack-locations';
import { PackStore, type Packs } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import type { PackServer } from '@/agent/uplink/pack-follower';
import { PushedPacks } from '@/agent/uplink/pushed-packs/pushed-packs';
import type { RolledBackRevision } from '@/agent/uplink/pushed-packs/rolled-back-revision';
import { fingerprintOf, type Signer, signerOfSeed } from '@/common/node/ed25519';
import { hashOfText } from '@/common/node/text-hash';
import {
  DEPLOYMENT_VALID_MS,
  type PackDeployment,
  packDeploymentTranscript,
  type ScopeApplied,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';

type Files = Readonly<Record<string, string>>;

export function newKey(): Signer {
  return signerOfSeed(new Uint8Array(randomBytes(32)));
}

/** An agent's packs in their own directory, with a trusted server key. */
export class PushedRig implements Disposable {
  readonly clock = new FakeClock();
  readonly log = new QuietLog();
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-pushed-'));
  readonly key = newKey();
  pins = [fingerprintOf(this.key.publicKey)];
  /** File content served by the server, by hash. */
  readonly texts = new Map<string, string>();
  /** Requested hashes. */
  readonly asked: string[] = [];
  store: PackStore;
  pushed: PushedPacks;
  packs: Packs | undefined;
  /** Revisions whose changes were rolled back. */
  readonly undone: RolledBackRevision[] = [];

  constructor() {
    const core = join(this.directory, 'core/box');
    this.write(join(core, 'pack.yaml'), 'name: box\nversion: 1.0.0\nsummary: A box.\n');
    this.write(
      join(core, 'parameters.yaml'),
      'limit: { type: int, default: 1, help: Where. }\nrun: { type: strings, default: [], program: true, help: What. }\n',
    );
    [this.store, this.pushed] = this.#start();
  }

  /** Simulates a kill: only disk state remains. */
  async restart(): Promise<void> {
    this.store.stop();
    [this.store, this.pushed] = this.#start();
    await this.open();
  }

  async open(): Promise<void> {
    this.packs = await this.store.open();
    this.store.watch((packs) => {
      this.packs = packs;
    });
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }

  /** A deployment as the server builds it, with its files ready to fetch. */
  order(revision: number, files: Files, change: Partial<PackDeployment> = {}): PackDeployment {
    for (const text of Object.values(files)) this.texts.set(hashOfText(text), text);
    const nowMs = this.clock.wallMs();
    return {
      scope: 'global',
      revision,
      issuedMs: nowMs,
      expiresMs: nowMs + DEPLOYMENT_VALID_MS,
      files: Object.entries(files).map(([path, text]) => ({
        path,
        sha256: hashOfText(text),
        bytes: Buffer.byteLength(text),
      })),
      ...change,
    };
  }

  sign(order: unknown, key = this.key): SignedPackDeployment {
    const text = JSON.stringify(order);
    return { text, publicKey: key.publicKey, signature: key.sign(packDeploymentTranscript(text)) };
  }

  /**
   * Pushes deployments as a session would.
   * @returns the resulting status of each scope
   */
  told(
    global: SignedPackDeployment | null,
    own: SignedPackDeployment | null = null,
    zone = 'lyon',
  ) {
    const standing = new Promise<readonly ScopeApplied[]>((resolve) => {
      this.pushed.onApplied(({ scopes }) => resolve(scopes));
    });
    this.pushed.take({ zone, global, own }, this.source);
    return standing;
  }

  /** Offers a deployment from a peer in the zone. */
  async offered(
    global: SignedPackDeployment | null,
    own: SignedPackDeployment | null = null,
    { zone = 'lyon', source = this.source } = {},
  ) {
    // A deployment is reported as applied just before processing finishes.
    await setImmediate();
    return this.pushed.offer({ zone, global, own }, source);
  }

  /** The effective value of the parameter `limit`. */
  get limit() {
    const pack = this.packs?.tree.packs.find(({ name }) => name === 'box');
    return pack?.parameters.find(({ name }) => name === 'limit')?.value;
  }

  get source(): PackServer {
    return {
      nowMs: () => this.clock.wallMs(),
      texts: async (hashes) => {
        this.asked.push(...hashes);
        return hashes.map((hash) => this.texts.get(hash) ?? '');
      },
    };
  }

  [Symbol.dispose](): void {
    this.store.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  #start(): [PackStore, PushedPacks] {
    const { clock, log, directory } = this;
    const places = packLocations({
      dataDirectory: directory,
      packsDirectory: join(directory, 'core'),
    });
    const store = new PackStore({ clock, log, places, validators: packValidators });
    const pins = () => this.pins;
    const undo = async (undone: RolledBackRevision) => void this.undone.push(undone);
    const parts = { clock, log, directory: pushedDirectory(directory), packs: store, pins, undo };
    return [store, new PushedPacks(parts)];
  }
}
