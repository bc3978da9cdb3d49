import { terminalJson, terminalText } from '@/common/base/terminal-text';
import type { TableData } from './format/table';
import { cutText } from './format/text-width';

/** Command output, respecting the user's colour preference and terminal width. */
export interface Output {
  readonly colors: boolean;
  /** The terminal width in columns; unlimited for a file or pipe. */
  readonly width: number;
  /** False for a file or pipe. */
  readonly isTerminal: boolean;
  /** Escapes terminal control characters, as do all methods except `write`. */
  line(text?: string): void;
  /** Writes the text unchanged. */
  write(text: string): void;
  /** Writes another program's output unchanged to standard error. */
  log(text: string): void;
  json(value: unknown): void;
  table(table: TableData): Promise<void>;
  /** Shows a progress line that the next one overwrites. Terminals only. */
  progress(text: string): void;
  /** Writes a one-sentence error to standard error. */
  error(sentence: string): void;
  /** Colours `text` if colours are enabled. */
  paint(paint: Paint, text: string): string;
}

export type Paint = keyof typeof CODES;

const CODES = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33, cyan: 36 } as const;

/** The streams of the process, or of a program that embeds the command. */
export type OutputStreams = Pick<NodeJS.Process, 'stdout' | 'stderr'>;

export function createOutput(
  { stdout, stderr }: OutputStreams,
  { noColor }: { readonly noColor: boolean },
): Output {
  const colors = stdout.isTTY === true && !noColor;
  endQuietlyWithReader(stdout);
  const paint = (code: Paint, text: string) =>
    colors ? `\u001b[${CODES[code]}m${text}\u001b[0m` : text;
  const progress = progressLine(stderr);
  const print = (text: string) => {
    progress.clear();
    stdout.write(text);
  };
  const output: Output = {
    colors,
    width: stdout.isTTY === true ? stdout.columns : Number.POSITIVE_INFINITY,
    isTerminal: stdout.isTTY === true,
    write: (text) => void stdout.write(text),
    log: (text) => void stderr.write(text),
    line: (text = '') => print(`${terminalText(text)}\n`),
    json: (value) => print(`${terminalJson(value)}\n`),
    async table(table) {
      const { renderTable } = await import('./format/table');
      print(renderTable(table, output));
    },
    progress: progress.show,
    error(sentence) {
      progress.clear();
      stderr.write(`opsbro: ${terminalText(sentence)}\n`);
    },
    paint,
  };
  return output;
}

/** A temporary line that the next output overwrites. */
function progressLine(stream: NodeJS.WriteStream) {
  let isShown = false;
  return {
    show(text: string) {
      if (stream.isTTY !== true) return;
      isShown = true;
      stream.write(`\r\u001b[2K${cutText(terminalText(text), stream.columns - 1)}`);
    },
    clear() {
      if (isShown) stream.write('\r\u001b[2K');
      isShown = false;
    },
  };
}

/** `opsbro … | head` closes the pipe early, which is not an error. */
function endQuietlyWithReader(stdout: NodeJS.WriteStream): void {
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    process.exit(0);
  });
}
