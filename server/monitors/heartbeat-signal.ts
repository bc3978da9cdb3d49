import { reportsFailure } from './failure-text';
import { bodyFields, type Field, formFields, type HeartbeatBody } from './heartbeat-fields';

export type SignalKind = 'failure' | 'start' | 'log' | 'success';

export interface HeartbeatSignal {
  readonly kind: SignalKind;
  /** The reason for a failure, if there is one. */
  readonly message: string;
}

export interface HeartbeatRequest {
  /** The path segment after the token. */
  readonly suffix: string;
  readonly query: string;
  readonly body: HeartbeatBody;
}

/** `unclear` may be a failure. */
type Vote = SignalKind | 'unclear' | undefined;

const MESSAGE_LENGTH_MAX = 200;
const TEXT_NAME = /^(?:error|msg|message|text|content)$/;
/** Windows exit codes have 32 bits and may be negative. */
const EXIT_CODE = /^(?:[+-]?\d+|0x[\da-f]+)$/i;
const WORDS: readonly (readonly [SignalKind, RegExp])[] = [
  ['failure', /^(?:fail(?:ed|ure)?|down|false|err(?:or)?|fatal|critical|aborted|timeout|ko|nok)$/i],
  ['start', /^(?:start(?:ed)?|run(?:ning)?)$/i],
  ['log', /^log$/i],
  [
    'success',
    /^(?:up|ok|true|success(?:ful)?|succeeded|complete|completed|done|finished|pass|passed|healthy|alive)$/i,
  ],
];

/**
 * Reads the signals of Healthchecks (path), Uptime Kuma (`status`, `msg`) and Gatus (`success`,
 * `error`), and their equivalents in a body. Whatever may be a failure is one.
 * @returns undefined for an unknown suffix
 */
export function readSignal({ suffix, query, body }: HeartbeatRequest): HeartbeatSignal | undefined {
  const path = suffix === '' ? undefined : (exitCodeVote(suffix) ?? wordVote(suffix));
  if (suffix !== '' && path === undefined) return undefined;
  // A script may append `?…` or `/fail` to a URL that already has a query.
  const parameters = formFields(query.replace(/[?;]/g, '&'));
  const urlVotes = [path, appendedVote(query), ...votesOf(parameters)];
  const fields = urlVotes.includes('log') || urlVotes.includes('start') ? [] : bodyFields(body);
  // Beside an outcome in the URL, a body is usually the job's output.
  const bodyVotes = urlVotes.includes('success')
    ? fields.map((field) => (valueVote(field) === 'failure' ? 'failure' : undefined))
    : votesOf(fields);
  return signalOf([...urlVotes, ...bodyVotes], [...parameters, ...fields]);
}

function signalOf(votes: readonly Vote[], fields: readonly Field[]): HeartbeatSignal {
  const texts = fields.filter(([name, value]) => TEXT_NAME.test(name) && value !== '');
  // Without any signal, a message such as "Backup failed" decides.
  const isDescribedFailure =
    votes.every((vote) => vote === undefined) &&
    texts.some(
      ([name, value, place]) => name !== 'error' && place !== 'nested' && reportsFailure(value),
    );
  if (votes.includes('failure') || isDescribedFailure) {
    const [, text = ''] = texts.find(([, , place]) => place !== 'nested') ?? texts[0] ?? [];
    const message = text.slice(0, MESSAGE_LENGTH_MAX).replace(/\p{C}+/gu, ' ');
    return { kind: 'failure', message: message.trim() };
  }
  if (votes.includes('unclear'))
    return {
      kind: 'failure',
      message: 'unknown or repeated status; send status=up or status=down',
    };
  const kind = (['start', 'log'] as const).find((one) => votes.includes(one)) ?? 'success';
  return { kind, message: '' };
}

/** A suffix at the end of the query, unless it may be part of a value such as `3/5`. */
function appendedVote(query: string): Vote {
  const last = query.slice(query.lastIndexOf('&') + 1);
  const [, suffix] = /\/(fail|start|log|-?\d+)$/.exec(last) ?? [];
  const isAppended =
    suffix === 'fail' || /^(?:ping|rid|duration|create)=|=(?:OK)?\/[^/]*$/i.test(last);
  return isAppended ? (wordVote(suffix) ?? exitCodeVote(suffix)) : undefined;
}

function votesOf(fields: readonly Field[]): Vote[] {
  // Gatus ignores the error of a successful result.
  const ignoresErrors = fields.some((field) => field.join('=') === 'success=true');
  const seen = new Set<string>();
  return fields.map(([name, value, place]) => {
    if (place === 'nested') return nestedVote([name, value]);
    if (/^(?:errors?|exception|fail|failed|failure)$/.test(name))
      return ignoresErrors ? undefined : errorVote([name, value]);
    const vote = valueVote([name, value]);
    const isRepeated = vote === 'success' && place === undefined && seen.has(name);
    seen.add(name);
    return isRepeated ? 'unclear' : vote;
  });
}

function errorVote([name, value]: Field): Vote {
  const isNone = /^(?:0|false|no|none|null|\[\]|\{\})$/i.test(value);
  return isNone || (value === '' && name !== 'fail') ? undefined : 'failure';
}

/** Nested objects also hold statistics and settings, so only an explicit failure counts. */
function nestedVote([name, value]: Field): Vote {
  const isOutcome = /^(?:status|state|(?:parsed)?result|outcome|success|ok)$/.test(name);
  const isFailure =
    (isOutcome && wordVote(value) === 'failure') ||
    (name === 'exitcode' && exitCodeVote(value) === 'failure') ||
    // An exception of .NET, which Duplicati sends instead of a result.
    name === 'stacktracestring';
  return isFailure ? 'failure' : undefined;
}

function valueVote([name, value, place]: Field): Vote {
  if (place === 'nested' || name === 'parsedresult') return nestedVote([name, value]);
  if (name === 'status') return wordVote(value) ?? 'unclear';
  if (/^(?:state|result|outcome)$/.test(name)) return wordVote(value);
  if (/^(?:success|ok)$/.test(name))
    return (
      wordVote(value.replace(/^(?:1|yes)$/i, 'true').replace(/^(?:0|no)$/i, 'false')) ?? 'unclear'
    );
  if (/^(?:exit(?:code|status)?|returncode|rc)$/.test(name))
    return exitCodeVote(value) ?? 'unclear';
  return /^(?:status)?code$/.test(name) && value !== '200' ? exitCodeVote(value) : undefined;
}

function wordVote(word = ''): SignalKind | undefined {
  return WORDS.find(([, pattern]) => pattern.test(word))?.[0];
}

function exitCodeVote(code = ''): SignalKind | undefined {
  if (!EXIT_CODE.test(code)) return undefined;
  return Number(code) === 0 ? 'success' : 'failure';
}
