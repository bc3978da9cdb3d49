import type { ChannelKind } from '../channel-kind';
import { type Delivery, type ExecRequest, linkOf } from '../channel-request';
import { inBytes } from '../text/marked-text';
import { envelopeOf } from './webhook';

export const exec: ChannelKind = {
  name: 'exec',
  label: 'Program',
  help: 'Runs a local program. The program must be allowed in the host’s configuration.',
  schemes: ['exec'],
  receivesAllIncidents: true,
  texts: ['subject', 'long'],
  fields: [
    {
      name: 'command',
      isSensitive: true,
      label: 'Program and arguments',
      help: 'Use an absolute path and quote arguments that contain spaces. No shell is used, so * $ | are literal.',
      example: '/usr/local/bin/notify-ops "night shift"',
      form: /^\/[^/\0\r\n][^\0\r\n]{0,2000}$/,
      expected: 'an absolute path such as /usr/local/bin/notify-ops, followed by arguments',
    },
  ],
  read: ({ rest }) => ({ command: rest.replace(/^\/\/(?=\/)/, '') }),
  write: ({ command = '' }) => `exec://${command}`,
  // Arguments may be secret.
  target: ({ command = '' }) => /^\S*/.exec(command)?.[0] ?? '',
  problem: ({ command = '' }) =>
    argvOf(command) === undefined
      ? { field: 'command', problem: '“Program and arguments” has an unclosed quote.' }
      : undefined,
  requests,
};

/** Passes common fields as environment variables and the full message as JSON on stdin. */
function requests(delivery: Delivery): ExecRequest[] {
  const { message, values, texts } = delivery;
  const { command = '' } = values;
  const argv = argvOf(command);
  if (argv === undefined) return [];
  const env = {
    OPSBRO_ID: message.id,
    OPSBRO_KIND: message.kind,
    OPSBRO_SEVERITY: message.severity,
    OPSBRO_SUBJECT: texts.subject(300),
    OPSBRO_TEXT: texts.long(inBytes(30_000)),
    OPSBRO_URL: linkOf(message) ?? '',
  };
  return [{ is: 'exec', argv, env, stdin: `${JSON.stringify(envelopeOf(delivery))}\n` }];
}

/**
 * Splits a command on spaces, honouring single and double quotes. A backslash escapes the next
 * character except in single quotes.
 * @returns `undefined` for an unclosed quote
 */
function argvOf(command: string): [string, ...string[]] | undefined {
  const word = /(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s'"\\])+/gy;
  const words: string[] = [];
  const text = command.trim();
  let at = 0;
  while (at < text.length) {
    word.lastIndex = at;
    const [found] = word.exec(text) ?? [];
    if (found === undefined) return undefined;
    words.push(found.replace(/\\(.)|'([^']*)'|"((?:\\.|[^"\\])*)"/g, unquoted));
    at += found.length;
    while (/\s/.test(text.charAt(at))) at += 1;
  }
  const [program, ...rest] = words;
  return program === undefined ? undefined : [program, ...rest];
}

function unquoted(_: string, plain?: string, single?: string, double?: string): string {
  return plain ?? single ?? (double ?? '').replace(/\\(.)/g, '$1');
}
