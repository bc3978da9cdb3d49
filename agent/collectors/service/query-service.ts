import {
  type CollectContext,
  type MissingConfiguration,
  missingConfiguration,
  notEligible,
  type Outcome,
} from '../define-collector';
import { addressText, type ServiceAddress } from '../network/service-address';
import { ServiceError } from '../network/service-error';
import { timeLimit } from '../network/time-limit';
import { fact, optional } from '../shape';
import { findBoundAddress } from './bound-address';
import { isRemote, type ServiceContext, type ServiceWatch } from './service-presence';

export interface ServiceQuery<Data> {
  readonly watch: ServiceWatch;
  readonly address: ServiceAddress;
  /** The operator set this address, so it is expected to respond even without a known process. */
  readonly isConfigured?: boolean;
  /** The suggested fix if access to the socket is denied. */
  readonly permissionFix: string;
  /**
   * The suggested fix if the process runs but nothing listens, for endpoints that are off by
   * default.
   */
  readonly listenFix?: string;
  /** How long the service may take to respond. Default: 3 s. */
  readonly limitMs?: number;
  /**
   * @param signal aborts before the run times out
   * @throws {ServiceError} if the service does not respond
   */
  ask(signal: AbortSignal, address: ServiceAddress): Promise<Outcome<Data>>;
  /** `ask` connects to the address that it is given, so it can follow a service off loopback. */
  readonly followsAddress?: boolean;
}

/** An expected service that does not respond. */
export interface Unavailable {
  readonly available: number;
  readonly problem: string;
}

/** The shape of the fact `limited`. */
export const LIMITED = optional(
  fact('Reason that metrics are not set up, although the service is up.'),
);

const LIMIT_MS = 3_000;
const TRUST_FIX =
  'Set the tls_ca parameter to the CA certificate file, and host to a name in the server certificate.';

/**
 * Queries a service that may be absent. Without any sign of it, the host is not eligible and no
 * connection is attempted. An expected service that does not respond yields data for checks.
 */
export async function queryService<Data>(
  context: ServiceContext & Pick<CollectContext, 'signal'>,
  query: ServiceQuery<Data>,
): Promise<Outcome<Data | Unavailable>> {
  const { watch, address } = query;
  const absence = query.isConfigured ? undefined : watch.absence(context, address);
  if (absence !== undefined) return absence;
  const refusal = watch.refusal(context);
  if (refusal !== undefined) return watch.withoutMetrics(context, refusal);
  try {
    const outcome = await askWhereBound(context, query);
    if (outcome.kind === 'data') watch.answered(context);
    if (outcome.kind !== 'missing-configuration' || outcome.facts !== undefined) return outcome;
    watch.refused(context, outcome);
    return watch.withoutMetrics(context, outcome);
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return outcomeOfFailure(error, context, query);
  }
}

/** A service that is bound to the host's own address refuses loopback, but is not down. */
async function askWhereBound<Data>(
  { host, signal }: Pick<CollectContext, 'host' | 'signal'>,
  { watch, address, ask, followsAddress, limitMs = LIMIT_MS }: ServiceQuery<Data>,
): Promise<Outcome<Data>> {
  try {
    return await ask(timeLimit(signal, limitMs), address);
  } catch (error) {
    const isRefused = error instanceof ServiceError && error.kind === 'absent';
    const bound = isRefused && watch.runsOnHost(host) && (await findBoundAddress(host, address));
    if (!bound || 'path' in address) throw error;
    // A certificate is verified against the configured name.
    if (followsAddress && address.tls === undefined)
      return ask(timeLimit(signal, limitMs), { ...address, host: bound });
    return missingConfiguration(
      `it listens on ${addressText({ ...address, host: bound })}, not on ${addressText(address)}`,
      "Set that address in the pack's parameters, or make it listen on loopback too.",
    );
  }
}

/** The agent cannot query the service as configured, so its availability is unknown. */
export function notQueried(reason: string, fix: string): MissingConfiguration {
  return { ...missingConfiguration(reason, fix), facts: { problem: reason } };
}

/** Maps a failed request to a collector outcome. */
function outcomeOfFailure<Data>(
  { kind, message }: ServiceError,
  context: ServiceContext,
  { watch, address, permissionFix, listenFix, isConfigured }: ServiceQuery<Data>,
): Outcome<Unavailable> {
  if (kind === 'denied') return notQueried(message, permissionFix);
  if (kind === 'untrusted') return notQueried(message, TRUST_FIX);
  if (
    kind === 'absent' &&
    listenFix !== undefined &&
    !isRemote(address) &&
    watch.runs(context.host)
  ) {
    const outcome = missingConfiguration(`its process is running, but ${message}`, listenFix);
    return watch.runsOnHost(context.host) ? watch.withoutMetrics(context, outcome) : outcome;
  }
  if (kind === 'absent' && !isConfigured && !watch.isExpected(context, address)) {
    return notEligible(
      `its process is running, but nothing listens on ${addressText(address)}: it may be in a container, or configured with another address`,
    );
  }
  return { kind: 'data', data: { available: 0, problem: message } };
}
