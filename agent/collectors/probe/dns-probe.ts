import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import type { DnsRecordType } from '@/common/monitoring/probe-definition';
import { ServiceError } from '../network/service-error';
import { missingRecords, recordText } from './dns-records';
import { downFor, type ProbeFinding, type ProbeRun } from './run-probes';

export interface DnsProbe {
  readonly name: string;
  readonly type: DnsRecordType;
  /** Such as `127.0.0.1:53`. Default: the system's name servers. */
  readonly server?: string | undefined;
  /** Records that must all be in the answer. */
  readonly expected: readonly string[];
  readonly timeoutMs: number;
}

export interface DnsFinding extends ProbeFinding {
  readonly latencyMs: number;
  readonly answerCount: number;
  /** Sorted and limited in number. */
  readonly answers: readonly string[];
}

const REPORTED_ANSWERS_MAX = 6;
const ANSWER_LENGTH_MAX = 80;

/**
 * Queries a name server, bypassing local caches and files.
 * @throws {ServiceError} if there is no answer
 */
export async function probeDns(probe: DnsProbe, { nowMs, signal }: ProbeRun): Promise<DnsFinding> {
  const resolver = new Resolver({ timeout: probe.timeoutMs, tries: 1 });
  if (probe.server !== undefined) resolver.setServers([probe.server]);
  const giveUp = () => resolver.cancel();
  signal.addEventListener('abort', giveUp);
  const beganMs = nowMs();
  try {
    const records: unknown = await resolver.resolve(queryName(probe), probe.type);
    const answers = [records].flat().map(recordText).toSorted();
    return evaluate(probe, answers, nowMs() - beganMs);
  } catch (cause) {
    throw dnsFault(probe, cause, signal);
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}

function evaluate(
  { type, expected }: DnsProbe,
  answers: readonly string[],
  latencyMs: number,
): DnsFinding {
  const missing = missingRecords(type, expected, answers);
  const reported = answers
    .slice(0, REPORTED_ANSWERS_MAX)
    .map((each) => each.slice(0, ANSWER_LENGTH_MAX));
  const finding = { latencyMs, answerCount: answers.length, answers: reported };
  // An alias whose target has no such record gives an empty answer.
  if (answers.length === 0) return { ...finding, ...downFor(`no ${type} record`) };
  if (missing.length === 0) return { up: 1, ...finding };
  const problem = `no ${missing.map((each) => each.slice(0, ANSWER_LENGTH_MAX)).join(', ')} among the answers: ${reported.join(', ')}`;
  return { ...finding, ...downFor(problem) };
}

/** `Resolver.reverse` is not used, because it also reads the hosts file. */
function queryName({ name, type }: DnsProbe): string {
  if (type !== 'PTR' || isIP(name) === 0) return name;
  const bytes = ipaddr.parse(name).toByteArray();
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`;
  return `${[...Buffer.from(bytes).toString('hex')].reverse().join('.')}.ip6.arpa`;
}

const REASONS: Readonly<Record<string, string>> = {
  ENOTFOUND: 'name not found',
  ENODATA: 'no record of this type',
  ESERVFAIL: 'server failure',
  EREFUSED: 'query refused',
  ECONNREFUSED: 'connection refused',
  ETIMEOUT: 'request timed out',
  ECANCELLED: 'request timed out',
};

function dnsFault({ name, type, server }: DnsProbe, cause: unknown, signal: AbortSignal) {
  const code = signal.aborted ? 'ETIMEOUT' : String(Object(cause).code);
  const by = server === undefined ? '' : ` via ${server}`;
  return new ServiceError('broken', `${type} of ${name}${by}: ${REASONS[code] ?? code}`, { cause });
}
