const FAILURE =
  '(?:fail(?:ed|ures?|s)?|errors?|errored|fatal|aborted|crashed|exceptions?|unsuccessful(?:ly)?|timed out|denied)';
const LABEL = String.raw`\b${FAILURE}(?: (?:count|total|files|items|jobs|tasks|tests))?"? ?[:=] ?`;
const END = String.raw`$|[,;|)}]|\.(?!\d)| [(|-]`;
/** A count, unlike in "shard 0 failed". */
const ZERO = String.raw`(?<=^|[,;(|] ?|[.:-] |\b(?:with|and|had|found|\d+ \w+) )0`;
const ABSENT = [
  // "failed: 0" and "errors=0 files=5", but not "Error: 0 files copied".
  String.raw`${LABEL}0(?=${END}|/| of | \w+(?: \w+)? ?[:=])`,
  String.raw`${LABEL}(?:no|none|false|null|\[\])(?=${END}| \w+=)`,
  String.raw`(?<!\d )\b${FAILURE} \(?0(?=${END}| of )`,
  // "no errors" and "0 tests failed", but not "passed: 0 failed: 3" or "no space error".
  String.raw`(?:${ZERO}|\b(?:no|zero|none|nothing|without))(?: any)?(?: \w+(?! error\b))?(?: n?or)? ${FAILURE}\b(?: n?or ${FAILURE})?(?! ?[:=] ?[1-9])`,
].map((source) => new RegExp(source, 'gi'));
const PRESENT = [
  // Not as part of a path, file name or option.
  String.raw`(?<![\w/.\\-])(?:${FAILURE}|not (?:ok|successful|completed?)|could not|cannot|unable to)(?![\w/\\-]|\.\w)`,
  '^"?(?:down|false|err|critical|timeout|ko|nok)(?:[:!"]|$| -)',
  String.raw`\b(?:status|state|result) ?[:=] ?(?:down|critical|timeout)\b`,
  String.raw`\b(?:exit(?:ed with)?[ _]?(?:code|status)|rc)(?: ?[:=] ?| )-?[1-9]`,
].map((source) => new RegExp(source, 'i'));

/** Whether a line of a job's output, such as `Backup failed`, reports a failure. */
export function reportsFailure(line: string): boolean {
  const words = line.replace(/\s+/g, ' ').trim();
  const rest = ABSENT.reduce((text, pattern) => text.replace(pattern, ';'), words);
  return PRESENT.some((pattern) => pattern.test(rest));
}
