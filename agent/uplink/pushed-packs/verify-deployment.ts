import { AppError } from '@/common/base/errors';
import { fingerprintOf, isSignedBy } from '@/common/node/ed25519';
import {
  type PackDeployment,
  packDeployment,
  packDeploymentTranscript,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';

export interface DeploymentContext {
  /** Fingerprints of the trusted server keys. */
  readonly pins: readonly string[];
  /** The expected deployment scope. */
  readonly scope: string;
  /** By the server's clock. */
  readonly nowMs: number;
  readonly running: ActiveDeployment | undefined;
  /** Received from a peer instead of the server. */
  readonly isHandedOn: boolean;
}

/** The active deployment, as it was signed. */
export interface ActiveDeployment {
  readonly order: PackDeployment;
  /** Fingerprint of the key. */
  readonly keyId: string;
  /** The activation time, by the local clock. */
  readonly sinceMs: number;
}

/** The tolerated clock skew. */
const AHEAD_MS_MAX = 600_000;

/**
 * Returns the deployment if this agent may apply it now, regardless of its source.
 * @throws {AppError} FORBIDDEN with the reason
 */
export function verifiedDeployment(
  signed: SignedPackDeployment,
  around: DeploymentContext,
): PackDeployment {
  const { text, publicKey, signature } = signed;
  const { pins, scope, nowMs, running, isHandedOn } = around;
  if (!pins.includes(fingerprintOf(publicKey))) {
    throw refusal("The deployment is not signed by this node's server.");
  }
  if (!isSignedBy(publicKey, packDeploymentTranscript(text), signature)) {
    throw refusal('Invalid signature: the deployment was modified in transit, or never signed.');
  }
  const order = readOrder(text);
  if (order.scope !== scope) {
    throw refusal(
      `The deployment is for ${order.scope}, but this node expects packs for ${scope}.`,
    );
  }
  if (order.expiresMs <= nowMs || order.issuedMs > nowMs + AHEAD_MS_MAX) {
    const [from, until] = [order.issuedMs, order.expiresMs].map((ms) => new Date(ms).toISOString());
    throw refusal(`The deployment is valid only from ${from} until ${until}.`);
  }
  if (isHandedOn && order.isForAll !== true) {
    throw refusal('The rollout is incomplete: only the server may deploy it.');
  }
  if (running === undefined) return order;
  const before = running.order.scope;
  if (isHandedOn && before !== scope) {
    throw refusal(
      `The deployment is for ${scope}, but ${before} is active here: only the server can change the scope.`,
    );
  }
  // Revision numbers restart with each zone and each newly joined server.
  if (before === scope && pins.includes(running.keyId)) checkNumber(order, running.order);
  return order;
}

function readOrder(text: string): PackDeployment {
  const read = packDeployment.safeParse(parsed(text));
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  const place = issue?.path.join('.') ?? '';
  throw refusal(`Unsupported pack set: ${place}: ${issue?.message}.`);
}

/** Parses JSON. Invalid text gives `undefined`, which the caller's schema then rejects. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function checkNumber(order: PackDeployment, running: PackDeployment): void {
  if (order.revision > running.revision) return;
  if (order.revision === running.revision && hasSameFiles(order, running)) return;
  throw refusal(
    `Revision ${order.revision} is not newer than the active revision ${running.revision}; push again to get a higher number.`,
  );
}

export function hasSameFiles(one: PackDeployment, other: PackDeployment): boolean {
  const textOf = ({ files }: PackDeployment) =>
    JSON.stringify(files.map((f) => [f.path, f.sha256]));
  return textOf(one) === textOf(other);
}

function refusal(message: string): AppError {
  return new AppError('FORBIDDEN', message);
}
