import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { ServiceError } from '../network/service-error';
import { downFor, type ProbeFinding, type ProbeRun } from './run-probes';

export const RECORD_TYPES = ['A', 'AAAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT'] as const;

export type RecordType = (typeof RECORD_TYPES)[number];

export interface DnsProbe {
  readonly name: string;
  readonly type: RecordType;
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
    const records: unknown = await (probe.type === 'PTR' && isIP(probe.name) !== 0
      ? resolver.reverse(probe.name)
      : resolver.resolve(probe.name, probe.type));
    const answers = [records].flat().map(recordText).toSorted();
    return evaluate(probe, answers, nowMs() - beganMs);
  } catch (cause) {
    throw dnsFault(probe, cause, signal);
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}

function evaluate(
  { expected }: DnsProbe,
  answers: readonly string[],
  latencyMs: number,
): DnsFinding {
  const actual = answers.map((each) => each.toLowerCase());
  const missing = expected.filter((each) => !actual.includes(each.toLowerCase()));
  const reported = answers
    .slice(0, REPORTED_ANSWERS_MAX)
    .map((each) => each.slice(0, ANSWER_LENGTH_MAX));
  const finding = { latencyMs, answerCount: answers.length, answers: reported };
  if (missing.length === 0) return { up: 1, ...finding };
  const problem = `no ${missing.join(', ')} among the answers: ${reported.join(', ') || 'none'}`;
  return { ...finding, ...downFor(problem) };
}

/** `10 mail.example` for MX, `0 5 443 shop.example` for SRV. */
function recordText(record: unknown): string {
  if (Array.isArray(record)) return record.join('');
  if (typeof record !== 'object' || record === null) return String(record).toLowerCase();
  const { exchange, priority, weight, port, name } = record as Record<string, unknown>;
  const words = exchange === undefined ? [priority, weight, port, name] : [priority, exchange];
  return words.join(' ').toLowerCase();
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
