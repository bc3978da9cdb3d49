import { RE2JS } from 're2js';
import { messageOf } from '@/common/base/errors';
import { QueryError } from './query-error';

const PATTERN_LENGTH_MAX = 512;

/**
 * Matches names with RE2 in linear time, without look-around or backreferences.
 * @throws {QueryError}
 */
export class NameSearch {
  readonly #pattern: RE2JS;

  constructor(pattern: string) {
    if (pattern.length > PATTERN_LENGTH_MAX) {
      throw new QueryError(`A pattern can have at most ${PATTERN_LENGTH_MAX} characters`);
    }
    try {
      this.#pattern = RE2JS.compile(pattern);
    } catch (error) {
      throw new QueryError(`Invalid pattern: ${messageOf(error)}`);
    }
  }

  test(name: string): boolean {
    return this.#pattern.matcher(name).find();
  }

  /** @param replacement may use Python group references, such as `\1` or `\g<1>` */
  replace(name: string, replacement: string): string {
    const matcher = this.#pattern.matcher(name);
    let replaced = '';
    let end = 0;
    while (matcher.find()) {
      replaced += name.slice(end, matcher.start());
      replaced += replacement.replaceAll(/\\(?:(\d{1,2})|g<(\d{1,2})>|(\\))/g, (_, a, b, slash) => {
        if (slash !== undefined) return slash;
        const group = Number(a ?? b);
        if (group <= matcher.groupCount()) return matcher.group(group) ?? '';
        throw new QueryError(`The pattern has no group ${group}`);
      });
      end = matcher.end();
    }
    return replaced + name.slice(end);
  }
}
