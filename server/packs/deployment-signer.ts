import type { Clock } from '@/common/base/clock';
import { withoutMonitors } from '@/common/monitoring/monitor-path';
import {
  DEPLOYMENT_VALID_MS,
  type PackDeployment,
  packDeploymentTranscript,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { Database } from '@/server/db/database';
import { findRevision } from './revision-store';
import { revisionFor, rolledBackBefore } from './rollouts/rollout-store';

export interface DeploymentSignerDeps {
  readonly database: Database;
  readonly identity: Pick<ServerIdentity, 'sign' | 'fingerprint'>;
  readonly clock: Clock;
}

/** A revision of a scope, ready for agents. */
interface SignedDeployment {
  readonly keyId: string;
  readonly issuedMs: number;
  readonly order: SignedPackDeployment;
  /** The hashes of its files. */
  readonly hashes: ReadonlySet<string>;
}

/** A deployment is re-signed after a quarter of its validity. */
export const RENEWED_MS = DEPLOYMENT_VALID_MS / 4;
const RETAINED_MAX = 4;

/** The recipient of a deployment. */
export interface PackReceiver {
  readonly nodeId: string;
  /** Whether the agent supports forwarding deployments to peers. */
  readonly handsOn: boolean;
}

/** Signs a revision at deployment, because revisions outlive signing keys. */
export class DeploymentSigner {
  readonly #deps: DeploymentSignerDeps;
  /** Keyed by scope, revision and audience. A scope has two during a rollout. */
  readonly #handedOut = new Map<string, Promise<SignedDeployment | undefined>>();

  constructor(deps: DeploymentSignerDeps) {
    this.#deps = deps;
  }

  /** A node's deployment for a scope; undefined if there is none or its wave has not started. */
  async find(scope: string, receiver: PackReceiver): Promise<SignedDeployment | undefined> {
    const { revision, isForAll } = await revisionFor(this.#deps.database, scope, receiver.nodeId);
    if (revision === 0) return undefined;
    // Older agents reject unknown fields.
    const maySign = isForAll && receiver.handsOn;
    const key = `${scope} ${revision} ${maySign}`;
    const before = this.#handedOut.get(key);
    const known = await before;
    if (known !== undefined && this.#isGood(known)) return known;
    // After a change, concurrent callers share the first caller's signature.
    const isBegun = this.#handedOut.get(key) !== before;
    const signing = (isBegun && this.#handedOut.get(key)) || this.#sign(scope, revision, maySign);
    this.#handedOut.set(key, signing);
    signing.catch(() => this.#handedOut.delete(key));
    this.#forget(scope);
    return signing;
  }

  #isGood({ keyId, issuedMs }: SignedDeployment): boolean {
    const { identity, clock } = this.#deps;
    const ageMs = Math.abs(clock.wallMs() - issuedMs);
    return keyId === identity.fingerprint && ageMs < RENEWED_MS;
  }

  /** Evicts all but a scope's latest entries, since older ones are no longer requested. */
  #forget(scope: string): void {
    const keys = [...this.#handedOut.keys()].filter((key) => key.startsWith(`${scope} `));
    for (const key of keys.slice(0, -RETAINED_MAX)) this.#handedOut.delete(key);
  }

  async #sign(
    scope: string,
    wanted: number,
    isForAll: boolean,
  ): Promise<SignedDeployment | undefined> {
    const { database, identity, clock } = this.#deps;
    const revision = await findRevision(database, scope, wanted);
    if (revision === undefined) return undefined;
    const { number, omitsMonitors } = revision;
    const files = omitsMonitors ? withoutMonitors(revision.files) : revision.files;
    const issuedMs = clock.wallMs();
    const expiresMs = issuedMs + DEPLOYMENT_VALID_MS;
    const undone = await rolledBackBefore(database, scope, number);
    const order: PackDeployment = {
      scope,
      revision: number,
      issuedMs,
      expiresMs,
      files: [...files],
      ...(undone.length > 0 && { undone }),
      ...(isForAll && { isForAll }),
    };
    const text = JSON.stringify(order);
    return {
      keyId: identity.fingerprint,
      issuedMs,
      order: { text, ...identity.sign(packDeploymentTranscript(text)) },
      hashes: new Set(files.map(({ sha256 }) => sha256)),
    };
  }
}
