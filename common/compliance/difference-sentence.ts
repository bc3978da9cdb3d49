import type { Difference } from './compliance';

/** The suffix of `found` in a difference that omits the content of a private file. */
export const CONTENT_HIDDEN = '(private content hidden)';

/** The values that rule types use for something that does not exist. */
const ABSENT = ['nothing', 'missing'];

/** Values that complete "is", unlike settings such as `0644` or a line of text. */
const CONDITION =
  /^(not )?(running|stopped|started|enabled|disabled|masked|locked|installed|loaded|mounted|present|open|blocked|active|completed|included|a (file|directory|link|user|group)\b.*)$/;

/**
 * Describes a difference as a sentence.
 * @returns `undefined` for a setting, whose expected and found values are clearer side by side
 */
export function differenceSentence({ what, expected, found }: Difference): string | undefined {
  if (found.endsWith(CONTENT_HIDDEN)) {
    const fault =
      expected === 'no such line' ? 'is forbidden by the rule' : 'differs from the rule';
    return `${what} ${fault} (the file is private, so its content is not shown)`;
  }
  if (expected === 'no such line') return `${what} is forbidden by the rule: ${found}`;
  if (ABSENT.includes(found) && CONDITION.test(expected)) return `${what} does not exist`;
  if (expected === 'nothing' && CONDITION.test(found)) return `${what} exists, but should not`;
  if (!CONDITION.test(expected) || !CONDITION.test(found)) return undefined;
  if (found === `not ${expected}`) return `${what} is ${found}`;
  return `${what} is ${found}, but should ${expected === `not ${found}` ? 'not be' : `be ${expected}`}`;
}
