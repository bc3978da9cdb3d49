import { compileFailurePattern } from '@/common/monitoring/failure-pattern';
import type { HeartbeatMonitor } from '@/common/monitoring/monitor';
import { bodyFields, type Field, formFields, type HeartbeatBody, isText } from './heartbeat-fields';
import {
  exitCodeVote,
  explicitVote,
  type SignalKind,
  type Vote,
  votesOf,
  wordVote,
} from './heartbeat-votes';
import { guessedFields, guessedVotes } from './output-guess';
import { outputLines } from './output-lines';

export type OutputSettings = Pick<HeartbeatMonitor, 'read_output' | 'failure_pattern'>;

export interface HeartbeatSignal {
  readonly kind: SignalKind;
  /** The reason for a failure, if there is one. */
  readonly message: string;
}

export interface HeartbeatRequest {
  /** The path segment after the token. */
  readonly suffix: string;
  readonly isKumaUrl: boolean;
  readonly query: string;
  readonly body: HeartbeatBody;
}

const MESSAGE_LENGTH_MAX = 200;

/**
 * Reads the signals of Healthchecks (path), Uptime Kuma (`status`, `msg`) and Gatus (`success`,
 * `error`), and the job's output as its monitor specifies. A failure outweighs any other signal.
 * @returns undefined for an unknown suffix
 */
export function readSignal(
  { suffix, isKumaUrl, query, body }: HeartbeatRequest,
  { read_output: mode = 'guess', failure_pattern: pattern }: OutputSettings,
): HeartbeatSignal | undefined {
  const path = exitCodeVote(suffix) ?? wordVote(suffix);
  if (suffix !== '' && path === undefined) return undefined;
  // A script may append `?…` or `/fail` to a URL that already has a query.
  const parameters = formFields(query.replace(/[?;]/g, '&'));
  const kumaVotes = isKumaUrl ? parameters.map(kumaVote) : [];
  const urlVotes = [path, appendedVote(query), ...votesOf(parameters), ...kumaVotes];
  if (urlVotes.includes('log') || urlVotes.includes('start')) return signalOf(urlVotes, parameters);
  const fields = mode === 'guess' ? guessedFields(body) : (bodyFields(body) ?? []);
  const outputVotes =
    mode === 'guess' ? guessedVotes(urlVotes, parameters, fields) : fields.map(explicitVote);
  const allFields = [...parameters, ...fields];
  const signal = signalOf([...urlVotes, ...outputVotes], allFields);
  if (signal.kind !== 'success' || pattern === undefined) return signal;
  return matchedFailure(pattern, body, allFields) ?? signal;
}

function signalOf(votes: readonly Vote[], fields: readonly Field[]): HeartbeatSignal {
  if (votes.includes('failure')) {
    const texts = fields.filter(isText);
    const [, text = ''] = texts.find(([, , place]) => place !== 'nested') ?? texts[0] ?? [];
    return failure(text);
  }
  if (votes.includes('unclear'))
    return failure('unknown or repeated status; send status=up or status=down');
  const kind = (['start', 'log'] as const).find((one) => votes.includes(one)) ?? 'success';
  return { kind, message: '' };
}

function matchedFailure(
  source: string,
  body: HeartbeatBody,
  fields: readonly Field[],
): HeartbeatSignal | undefined {
  const pattern = compileFailurePattern(source);
  const line = outputLines(body.text, fields).find((one) => pattern.test(one));
  if (line !== undefined) return failure(line);
  return body.isTruncated
    ? failure('the output is too long to search for failure_pattern; send at most 128 KiB')
    : undefined;
}

function failure(text: string): HeartbeatSignal {
  const message = text.slice(0, MESSAGE_LENGTH_MAX).replace(/\p{C}+/gu, ' ');
  return { kind: 'failure', message: message.trim() };
}

/** A suffix at the end of the query, unless it may be part of a value such as `3/5`. */
function appendedVote(query: string): Vote {
  const last = query.slice(query.lastIndexOf('&') + 1);
  const [, suffix] = /\/(fail|start|log|-?\d+)$/.exec(last) ?? [];
  const isAppended =
    suffix === 'fail' || /^(?:ping|rid|duration|create)=|=(?:OK)?\/[^/]*$/i.test(last);
  return isAppended ? (wordVote(suffix) ?? exitCodeVote(suffix)) : undefined;
}

/** Uptime Kuma reads every `status` but `up` as down, and its number for down is 0. */
function kumaVote([name, value]: Field): Vote {
  return name === 'status' && /^\d/.test(value) ? 'unclear' : undefined;
}
