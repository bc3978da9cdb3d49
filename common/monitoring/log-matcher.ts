import { createRegex } from '@/common/expression/re2-regex';
import { compiledPattern } from '@/common/expression/regex';
import { withGrepSyntax } from './grep-syntax';

export interface LogMatcher {
  /** The longest text that can be searched without blocking the agent. */
  readonly lengthMax: number;
  test(line: string): boolean;
}

const regex = createRegex();

const STATES_MAX = 500;
/** Characters times states: 16,000 characters for the most complex pattern, a million for 8 states. */
const WORK_MAX = 8_000_000;
/** Without repetitions or groups, a pattern cannot backtrack, so the faster native engine is safe. */
const PLAIN = /^(?:[\w |:;,=/'"<>@#%&!.^$-]|\\[bdw.()[\]])+$/;

/** @throws {Error} for an invalid or overly expensive RE2 pattern */
export function logMatcher(written: string, ignoreCase: boolean): LogMatcher {
  // Errors and limits refer to the pattern as it was written.
  const { size } = compiledPattern(regex, written, ignoreCase);
  const source = sourceOf(written, ignoreCase);
  const pattern = regex.compile(source, { ignoreCase });
  if (PLAIN.test(source)) {
    const native = new RegExp(source, ignoreCase ? 'is' : 's');
    return { lengthMax: Number.POSITIVE_INFINITY, test: (line) => native.test(line) };
  }
  if (size > STATES_MAX) throw new Error('the pattern is too complex; use fewer repetitions');
  const lengthMax = Math.floor(WORK_MAX / pattern.size);
  return { lengthMax, test: (line) => pattern.test(line.slice(0, lengthMax)) };
}

/** What is invalid in grep's syntax keeps its RE2 meaning, such as the literal text `{,3}`. */
function sourceOf(written: string, ignoreCase: boolean): string {
  const source = withGrepSyntax(written);
  try {
    regex.compile(source, { ignoreCase });
    return source;
  } catch {
    return written;
  }
}
