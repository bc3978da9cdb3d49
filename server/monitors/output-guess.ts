// The rules of `read_output: guess`. They are frozen, because any change flips the status of
// existing monitors. A job that they misread needs `read_output: signals` and a `failure_pattern`.

import { bodyFields, type Field, type HeartbeatBody, isText } from './heartbeat-fields';
import { type Vote, valueVote, votesOf } from './heartbeat-votes';

const FAILURE =
  '(?:fail(?:ed|ures?|s)?|errors?|errored|fatal|aborted|crashed|exceptions?|unsuccessful(?:ly)?|timed out|denied)';
const LABEL = String.raw`\b${FAILURE}(?: (?:count|total|files|items|jobs|tasks|tests))?"? ?[:=] ?`;
const END = String.raw`$|[,;|)}]|\.(?!\d)| [(|-]`;
/** A count, unlike in "shard 0 failed". */
const ZERO = String.raw`(?<=^|[,;(|] ?|[.:-] |\b(?:with|and|had|found|\d+ \w+) )0`;
const NO_ERRORS = String.raw`no (?:(?:known|new|data|read|write|checksum|fatal) ){0,3}(?:errors|failures)\b`;
const FOUND = '(?: (?:were )?(?:found|detected|reported|logged))';
const CLEANED =
  '(?:pruned|purged|deleted|removed|cleared|flushed|archived|rotated|cleaned(?: up)?)';
const LEFTOVERS = String.raw`(?:\d+|all) (?:(?:old|stale|expired) )?(?:failed|error|aborted) (?:job|task|run|build|pod|message|login|log|report|record|upload|attempt)s?\b`;
const ABSENT = [
  // "errors: No known data errors", but not "Backup failed: no errors logged".
  String.raw`^(?:errors|failures|(?:error|failure) (?:summary|status|report|log)) ?: ?(?:${NO_ERRORS}|none|0)${FOUND}?\.?$`,
  String.raw`\b${NO_ERRORS}${FOUND}?\.?$`,
  // "Pruned 12 failed jobs", but not "Pruned 12, failed 3".
  String.raw`(?<!(?:not|never|only) )\b${CLEANED} ${LEFTOVERS}(?! ?[:=])`,
  String.raw`(?<!not )\b${LEFTOVERS} (?:were )?${CLEANED}\b`,
  // "failed: 0" and "errors=0 files=5", but not "Error: 0 files copied".
  String.raw`${LABEL}0(?=${END}|/| of | \w+(?: \w+)? ?[:=])`,
  String.raw`${LABEL}(?:no|none|false|null|\[\])(?=${END}| \w+=)`,
  String.raw`(?<!\d )\b${FAILURE} \(?0(?=${END}| of )`,
  // "no errors" and "0 tests failed", but not "passed: 0 failed: 3" or "no space error".
  String.raw`(?:${ZERO}|\b(?:no|zero|none|nothing|without))(?: any)?(?: \w+(?! error\b))?(?: n?or)? ${FAILURE}\b(?: n?or ${FAILURE})?(?! ?[:=] ?[1-9])`,
].map((source) => new RegExp(source, 'gi'));
const ALL_CLEAR = new RegExp(String.raw`^${NO_ERRORS}${FOUND}?\.?$`, 'i');
const PRESENT = [
  // Not as part of a path, file name or option.
  String.raw`(?<![\w/.\\-])(?:${FAILURE}|not (?:ok|successful|completed?)|could not|cannot|unable to)(?![\w/\\-]|\.\w)`,
  '^"?(?:down|false|err|critical|timeout|ko|nok)(?:[:!"]|$| -)',
  String.raw`\b(?:status|state|result) ?[:=] ?(?:down|critical|timeout)\b`,
  String.raw`\b(?:exit(?:ed with)?[ _]?(?:code|status)|rc)(?: ?[:=] ?| )-?[1-9]`,
].map((source) => new RegExp(source, 'i'));

/** A body without fields is a log, whose last line may report an error. */
export function guessedFields(body: HeartbeatBody): Field[] {
  const text = body.text.trim();
  const last = body.isTruncated ? '' : text.slice(text.lastIndexOf('\n') + 1);
  return bodyFields(body) ?? (reportsFailure(last) ? [['error', last]] : []);
}

/** Whatever may be a failure is one. */
export function guessedVotes(
  urlVotes: readonly Vote[],
  parameters: readonly Field[],
  fields: readonly Field[],
): Vote[] {
  // Beside an outcome in the URL, a body is usually the job's output.
  if (urlVotes.includes('success'))
    return fields.map(valueVote).filter((vote) => vote === 'failure');
  const votes = votesOf(fields.filter(([, value]) => !ALL_CLEAR.test(value)));
  if ([...urlVotes, ...votes].some((vote) => vote !== undefined)) return votes;
  // Without any signal, a message such as "Backup failed" decides.
  const isDescribed = [...parameters, ...fields]
    .filter(isText)
    .some(
      ([name, value, place]) => name !== 'error' && place !== 'nested' && reportsFailure(value),
    );
  return isDescribed ? ['failure'] : [];
}

/** Whether a line of a job's output, such as `Backup failed`, reports a failure. */
function reportsFailure(line: string): boolean {
  const words = line.replace(/\s+/g, ' ').trim();
  const rest = ABSENT.reduce((text, pattern) => text.replace(pattern, ';'), words);
  return PRESENT.some((pattern) => pattern.test(rest));
}
