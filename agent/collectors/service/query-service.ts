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
  /** What to write where when the socket may not be used. */
  readonly permissionFix: string;
  /** What to switch on when its process runs and nothing listens; for what is off at first. */
  readonly listenFix?: string;
  /**
   * @param signal ends before the run does
   * @throws {ServiceError} when it does not answer
   */
  ask(signal: AbortSignal): Promise<Outcome<Data>>;
}

/** A service that should answer and does not. */
export interface Unavailable {
  readonly available: number;
  readonly problem: string;
}

const LIMIT_MS = 3_000;
const TRUST_FIX =
  'Set the tls_ca parameter to the CA certificate file, and host to a name in the server certificate.';

/**
 * Asks a service that may not be there. Where nothing speaks for it this machine is not eligible,
 * without a knock; where it should be and is silent, that is data: checks are made on it.
 */
export async function queryService<Data>(
  { host, parameters, signal }: Pick<CollectContext, 'host' | 'parameters' | 'signal'>,
  question: ServiceQuery<Data>,
): Promise<Outcome<Data | Unavailable>> {
  const { watch, address, ask } = question;
  const absence = question.isConfigured ? undefined : watch.absence(host, address);
  const answer = absence ?? watch.refusal(host, parameters);
  if (answer !== undefined) return answer;
  try {
    const outcome = await ask(timeLimit(signal, LIMIT_MS));
    watch.answered(host);
    if (outcome.kind === 'missing-configuration') watch.refused(host, parameters, outcome);
    return outcome;
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return silenceOf(error, host, question);
  }
}

/** What it means that a service does not answer. */
function silenceOf<Data>(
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
