import { defineFunction } from '@/common/expression/define-function';
import { textOf } from '@/common/expression/show';

/**
 * Intermediate template output marks bold text and links with control characters. Host data never
 * contains them, which prevents markup injection.
 */
const BOLD = '\x02';
const BOLD_END = '\x03';
const LINK = '\x0e';
const LINK_TEXT = '\x0f';
const LINK_END = '\x10';

/** A run of uniformly styled text. */
export interface Span {
  readonly text: string;
  readonly isBold: boolean;
  /** Link target; empty if not a link. */
  readonly url: string;
}

export type Line = readonly Span[];

const text = { name: 'text', kind: 'any', help: 'A string.' } as const;

/** Filters specific to notifications. */
export const MARKS = [
  defineFunction({
    name: 'bold',
    group: 'display',
    summary: 'Formats text as bold, if the channel supports it.',
    parameters: [text],
    returns: 'a string',
    examples: [],
    run: (given, { meter }) => `${BOLD}${textOf(given.text, meter)}${BOLD_END}`,
  }),
  defineFunction({
    name: 'link',
    group: 'display',
    summary: 'Formats text as a link, or as plain text if the URL is None.',
    parameters: [text, { name: 'url', kind: 'any', help: 'A URL starting with http.' }],
    returns: 'a string',
    examples: [],
    run({ text: given, url }, { meter }) {
      const label = textOf(given, meter);
      const isAddress = typeof url === 'string' && /^https?:\/\/[^\s\p{Cc}]+$/u.test(url);
      return isAddress ? `${LINK}${url}${LINK_TEXT}${label}${LINK_END}` : label;
    },
  }),
];

const LINK_START = `${LINK}[^${LINK_TEXT}\n]*${LINK_TEXT}`;
const MARK = new RegExp(`([${BOLD}${BOLD_END}${LINK_END}]|${LINK_START})`);

/** Parses marked text. Styles reset at the end of each line. */
export function readMarked(marked: string): Line[] {
  return marked.split('\n').map((line) => {
    const spans: Span[] = [];
    let look: Look = { isBold: false, url: '' };
    for (const part of line.split(MARK)) {
      const next = lookAfter(part, look);
      if (next !== undefined) look = next;
      else if (part !== '') spans.push({ text: part.replace(UNSEEN, '\ufffd'), ...look });
    }
    return spans;
  });
}

type Look = Omit<Span, 'text'>;

/** The style after a marker; undefined if the part is not a marker. */
function lookAfter(part: string, look: Look): Look | undefined {
  if (part === BOLD || part === BOLD_END) return { ...look, isBold: part === BOLD };
  if (part === LINK_END) return { ...look, url: '' };
  return part.startsWith(LINK) ? { ...look, url: part.slice(1, -1) } : undefined;
}

export function isPlain(line: Line): boolean {
  return line.every(({ isBold, url }) => !isBold && url === '');
}

/** Unformatted text, with each link after its line. */
function plainText(lines: readonly Line[]): string {
  return lines
    .map((line) => {
      const urls = new Set(line.map(({ url }) => url).filter((url) => url !== ''));
      return [line.map(({ text }) => text).join(''), ...urls].join(' ');
    })
    .join('\n');
}

/** Plain text with a byte limit. */
export function inBytes(bytesMax: number) {
  return {
    write: plainText,
    fits: (written: string) => new TextEncoder().encode(written).length <= bytesMax,
  };
}

const ESCAPE = '\x1b';
/** ECMA-48, 5.4: control sequences. */
const COLOURS = new RegExp(String.raw`${ESCAPE}\[[\d;?]*[ -/]*[@-~]`, 'g');
/** Control characters and bidirectional controls. */
const UNSEEN = /[\p{Cc}\p{Surrogate}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Sanitises host output to one line, stripping ANSI colours and making control characters visible.
 */
export function cleanText(text: string): string {
  return text
    .replace(COLOURS, '')
    .replace(/[\s\u0085\u2028\u2029]+/g, ' ')
    .replace(UNSEEN, '\ufffd');
}
