import type { Labels, SeriesDescription } from '@/common/base/metric';
import type { Refusal } from './refusal';

/** What a sender calls a series, in the characters that a path and an expression can hold. */
export interface ReceivedName {
  /** `api.latency` */
  readonly name: string;
  /** Its tags, by name. */
  readonly labels: Labels;
  /** One text for each pair of name and tags: `api.latency.env=prod`. */
  readonly path: string;
}

const NAME_LENGTH_MAX = 160;
const TAGS_MAX = 10;
const TAGS_LENGTH_MAX = 240;
const TAG_NAME_LENGTH_MAX = 64;

/**
 * The name as statsd makes it fit for a store: blanks become `_`, slashes `-`, other signs go. Dots
 * at its ends, or several in a row, name nothing and go too.
 * @param tags name and value of each; of two with one name the later counts
 */
export function readName(
  text: string,
  tags: readonly (readonly [name: string, value: string])[],
): ReceivedName | Refusal {
  if (text.length > NAME_LENGTH_MAX || tags.length > TAGS_MAX) return 'too_long';
  const name = text
    .replace(/\s+/g, '_')
    .replaceAll('/', '-')
    .replace(/[^\w.-]/g, '')
    .replace(/\.{2,}/g, '.')
    .replace(/^\.|\.$/g, '');
  if (name === '') return 'malformed';
  if (tags.length === 0) return { name, labels: {}, path: name };
  const sorted = new Map(
    tags.map(([tag, value]) => [plain(tag).replaceAll('.', '_'), plain(value)]),
  );
  // A dictionary of JavaScript has no such key of its own.
  if (sorted.has('') || sorted.has('__proto__')) return 'malformed';
  const pairs = [...sorted].sort(([left], [right]) => (left < right ? -1 : 1));
  const below = pairs.map(([tag, value]) => `${tag}=${value}`).join('.');
  const isLong = pairs.some(([tag]) => tag.length > TAG_NAME_LENGTH_MAX);
  if (isLong || below.length > TAGS_LENGTH_MAX) return 'too_long';
  return { name, labels: Object.fromEntries(pairs), path: `${name}.${below}` };
}

/** Signs that end a reference or a path in an expression become `_`, as does what cannot be seen. */
function plain(text: string): string {
  return text.trim().replace(/[\s\p{C}|{}"=;,]+/gu, '_');
}

/**
 * @param below where received series stand, such as `statsd.timers`
 * @param what the rest of its description; `leaf` is the last word of its name, if it has one
 */
export function describeReceived(
  below: string,
  { name, labels, path }: ReceivedName,
  { leaf, ...what }: { leaf?: string } & Pick<SeriesDescription, 'unit' | 'kind' | 'help'>,
): SeriesDescription {
  const end = leaf === undefined ? '' : `.${leaf}`;
  return { metric: `${below}.${name}${end}`, labels, path: `${below}.${path}${end}`, ...what };
}
