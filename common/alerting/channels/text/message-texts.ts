import { messageOf } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import { clipped } from '@/common/base/text';
import {
  createTextTemplate,
  type Rendered,
  type TextTemplate,
} from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import type { AlertMessage } from '../../alert-message';
import { DEFAULT_TEXTS, type TextTemplates } from './default-texts';
import { cleanText, type Line, readMarked } from './marked-text';
import { messageData, SIZES, shortened } from './message-data';
import { messageLanguage } from './message-language';

export interface TextOptions {
  /** The channel's custom templates. */
  readonly templates?: Partial<TextTemplates>;
  /** IANA name. Default: UTC. */
  readonly timeZone?: string | undefined;
}

/** A service's text format and size limit. */
export interface Medium<Written> {
  write(lines: readonly Line[]): Written;
  fits(written: Written): boolean;
}

/** The texts of one message. */
export interface MessageTexts {
  /** One unformatted line. */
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

/** Truncates custom template output that is too long at every level of detail. */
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
    return message.kind === 'test' ? markAsTest(lines) : lines;
  } catch (error) {
    // A broken custom template must not block the alert.
    const [problem = ''] = messageOf(error).split('\n');
    const note = `Invalid “${name}” template for this channel: ${problem}`;
    const lines = render(DEFAULT_TEXTS[name], message, timeZone);
    return name === 'subject' ? lines : [...lines, [{ text: note, isBold: false, url: '' }]];
  }
}

/** Marks a test as such, regardless of the custom template. */
function markAsTest(lines: Line[]): Line[] {
  const mentionsTest = lines.some((line) => line.some(({ text }) => /\ba test\b/i.test(text)));
  return mentionsTest ? lines : [[{ text: 'This is a test:', isBold: true, url: '' }], ...lines];
}

/**
 * Errors from rendering this message with custom templates, by template name: `line 1, column 4:
 * …`. Omits valid and unset templates.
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
    // A fixed clock keeps the output identical across retries.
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
