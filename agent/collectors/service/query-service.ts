import {
  type CollectContext,
  missingConfiguration,
  notEligible,
  type Outcome,
} from '../define-collector';
import type { Host } from '../host';
import { addressText, type ServiceAddress } from '../network/service-address';
import { ServiceError } from '../network/service-error';
import { timeLimit } from '../network/time-limit';
import type { ServiceWatch } from './service-presence';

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
  /**
   * @param signal aborts before the run times out
   * @throws {ServiceError} if the service does not respond
   */
  ask(signal: AbortSignal): Promise<Outcome<Data>>;
}

/** An expected service that does not respond. */
export interface Unavailable {
  readonly available: number;
  readonly problem: string;
}

const LIMIT_MS = 3_000;
const TRUST_FIX =
  'Set the tls_ca parameter to the CA certificate file, and host to a name in the server certificate.';

/**
 * Queries a service that may be absent. Without any sign of it, the host is not eligible and no
 * connection is attempted. An expected service that does not respond yields data for checks.
 */
export async function queryService<Data>(
  { host, parameters, signal }: Pick<CollectContext, 'host' | 'parameters' | 'signal'>,
  query: ServiceQuery<Data>,
): Promise<Outcome<Data | Unavailable>> {
  const { watch, address, ask } = query;
  const absence = query.isConfigured ? undefined : watch.absence(host, address);
  const answer = absence ?? watch.refusal(host, parameters);
  if (answer !== undefined) return answer;
  try {
    const outcome = await ask(timeLimit(signal, LIMIT_MS));
    watch.answered(host);
    if (outcome.kind === 'missing-configuration') watch.refused(host, parameters, outcome);
    return outcome;
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return outcomeOfFailure(error, host, query);
  }
}

/** Maps a failed request to a collector outcome. */
function outcomeOfFailure<Data>(
  { kind, message }: ServiceError,
  host: Host,
  { watch, address, permissionFix, listenFix, isConfigured }: ServiceQuery<Data>,
): Outcome<Unavailable> {
  if (kind === 'denied') return missingConfiguration(message, permissionFix);
  if (kind === 'untrusted') return missingConfiguration(message, TRUST_FIX);
  if (kind === 'absent' && listenFix !== undefined && watch.runs(host)) {
    return missingConfiguration(`its process is running, but ${message}`, listenFix);
  }
  if (kind === 'absent' && !isConfigured && !watch.isExpected(host, address)) {
    return notEligible(
      `its process is running, but nothing listens on ${addressText(address)}: it may be in a container, or configured with another address`,
    );
  }
  return { kind: 'data', data: { available: 0, problem: message } };
}
