import type { Field } from './heartbeat-fields';

export type SignalKind = 'failure' | 'start' | 'log' | 'success';

/** What one part of a heartbeat says. `unclear` may be a failure. */
export type Vote = SignalKind | 'unclear' | undefined;

/** An exit code or HTTP status of success. It casts no vote, so a message beside it still counts. */
const SUCCESS_CODE = /^(?:0|20[0-6](?: [a-z ]+)?)$/i;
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

export function votesOf(fields: readonly Field[]): Vote[] {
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

export function valueVote([name, value, place]: Field): Vote {
  if (place === 'nested' || name === 'parsedresult') return nestedVote([name, value]);
  if (name === 'status') return statusVote(value);
  if (/^(?:state|result|outcome)$/.test(name)) return wordVote(value);
  if (/^(?:success|ok)$/.test(name))
    return (
      wordVote(value.replace(/^(?:1|yes)$/i, 'true').replace(/^(?:0|no)$/i, 'false')) ?? 'unclear'
    );
  if (/^(?:exit(?:code|status)?|returncode|rc)$/.test(name))
    return exitCodeVote(value) ?? 'unclear';
  return /^(?:status)?code$/.test(name) && !/^20[0-6]$/.test(value)
    ? exitCodeVote(value)
    : undefined;
}

function statusVote(value: string): Vote {
  return SUCCESS_CODE.test(value) ? undefined : (wordVote(value) ?? 'unclear');
}

/** Only what a body declares about the job itself, and not the data that the job printed. */
export function explicitVote(field: Field): Vote {
  const [name, value, place] = field;
  const isDuplicati = /^(?:parsedresult|stacktracestring)$/.test(name);
  if (!isDuplicati && (place !== undefined || /^(?:status)?code$/.test(name))) return undefined;
  const vote = valueVote(field);
  const isProgress = name === 'status' && /^(?:start(?:ed)?|log)$/i.test(value);
  return vote === 'failure' || isProgress ? vote : undefined;
}

export function wordVote(word = ''): SignalKind | undefined {
  return WORDS.find(([, pattern]) => pattern.test(word))?.[0];
}

export function exitCodeVote(code = ''): SignalKind | undefined {
  if (!EXIT_CODE.test(code)) return undefined;
  return Number(code) === 0 ? 'success' : 'failure';
}
