import { messageOf } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import {
  createTextTemplate,
  type Rendered,
  type TextTemplate,
} from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import type { AlertMessage } from '../../alert-message';
import { DEFAULT_TEXTS, type TextTemplates } from './default-texts';
import { cleanText, type Line, readMarked } from './marked-text';
import { clipped, messageData, SIZES, shortened } from './message-data';
import { messageLanguage } from './message-language';

export interface TextOptions {
  /** Templates of the channel's own. */
  readonly templates?: Partial<TextTemplates>;
  /** IANA name; UTC unless given. */
  readonly timeZone?: string | undefined;
}

/** A form in which a medium takes text, and how much of it. */
export interface Medium<Written> {
  write(lines: readonly Line[]): Written;
  fits(written: Written): boolean;
}

/** The texts of one message. */
export interface MessageTexts {
  /** One line, without any look. */
  subject(lengthMax: number): string;
  short<Written>(medium: Medium<Written>): Written;
  long<Written>(medium: Medium<Written>): Written;
}

export function messageTexts(message: AlertMessage, options: TextOptions = {}): MessageTexts {
  const written = <Written>(name: keyof TextTemplates, medium: Medium<Written>): Written => {
    let lines: Line[] = [];
    for (const size of SIZES) {
      lines = linesOf(name, shortened(message, size), options);
      const result = medium.write(lines);
      if (medium.fits(result)) return result;
    }
    return clippedTo(lines, medium);
  };
  return {
    subject(lengthMax) {
      const lines = linesOf('subject', message, options);
      const text = lines.flatMap((line) => line.map((span) => span.text)).join(' ');
      return clipped(cleanText(text).trim(), lengthMax);
    },
    short: (medium) => written('short', medium),
    long: (medium) => written('long', medium),
  };
}

/** A template of somebody's own that says too much whatever it is given: its end is cut off. */
function clippedTo<Written>(lines: readonly Line[], medium: Medium<Written>): Written {
  const more: Line = [{ text: '…', isBold: false, url: '' }];
  for (let count = lines.length - 1; count > 0; count = Math.floor(count / 2)) {
    const written = medium.write([...lines.slice(0, count), more]);
    if (medium.fits(written)) return written;
  }
  return medium.write([more]);
}

function linesOf(name: keyof TextTemplates, message: AlertMessage, options: TextOptions): Line[] {
  const { templates = {}, timeZone = 'UTC' } = options;
  const own = templates[name];
  if (own === undefined || own === '') return render(DEFAULT_TEXTS[name], message, timeZone);
  try {
    const lines = render(own, message, timeZone);
    return message.kind === 'test' ? saidToBeTest(lines) : lines;
  } catch (error) {
    // Whatever is wrong with somebody's template, the alert goes out.
    const [problem = ''] = messageOf(error).split('\n');
    const note = `Invalid “${name}” template for this channel: ${problem}`;
    const lines = render(DEFAULT_TEXTS[name], message, timeZone);
    return name === 'subject' ? lines : [...lines, [{ text: note, isBold: false, url: '' }]];
  }
}

/** Whatever somebody's own template says of it, a test alarms nobody. */
function saidToBeTest(lines: Line[]): Line[] {
  const says = lines.some((line) => line.some(({ text }) => /\ba test\b/i.test(text)));
  return says ? lines : [[{ text: 'This is a test:', isBold: true, url: '' }], ...lines];
}

/**
 * What is wrong with templates of the channel's own when they write this message, by their names:
 * `line 1, column 4: …`. Those that are right, or not there, are left out.
 */
export function textProblems(
  message: AlertMessage,
  { templates = {}, timeZone = 'UTC' }: TextOptions,
): Partial<Record<keyof TextTemplates, string>> {
  const names = ['subject', 'short', 'long'] as const;
  return Object.fromEntries(
    names.flatMap((name) => {
      const problem = problemOf(templates[name] ?? '', message, timeZone);
      return problem === undefined ? [] : [[name, problem]];
    }),
  );
}

function problemOf(source: string, message: AlertMessage, timeZone: string): string | undefined {
  try {
    return fill(source, message, timeZone).missing[0];
  } catch (error) {
    return messageOf(error).split('\n')[0];
  }
}

function render(source: string, message: AlertMessage, timeZone: string): Line[] {
  const { text } = fill(source, message, timeZone);
  return readMarked(
    text
      .replace(/^\s*\n/, '')
      .trimEnd()
      .replace(/\n{3,}/g, '\n\n'),
  );
}

function fill(source: string, message: AlertMessage, timeZone: string): Rendered {
  const { createdMs } = message;
  return templateOf(source, timeZone).render({
    scope: variableScope(messageData(message)),
    // The same each time that it is tried.
    clock: { nowMs: () => createdMs, wallMs: () => createdMs, after: () => () => undefined },
    random: seededRandom(1),
  });
}

const TEMPLATES_MAX = 64;
const compiled = new Map<string, TextTemplate>();

function templateOf(source: string, timeZone: string): TextTemplate {
  const key = `${timeZone} ${source}`;
  const known = compiled.get(key);
  if (known !== undefined) return known;
  const made = createTextTemplate(source, messageLanguage(timeZone));
  if (compiled.size >= TEMPLATES_MAX) compiled.clear();
  compiled.set(key, made);
  return made;
}
