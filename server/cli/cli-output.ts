import { terminalCell, terminalJson, terminalText } from '@/common/base/terminal-text';

/** Command output. Terminal control characters are escaped. */
export interface CliOutput {
  line(text?: string): void;
  json(value: unknown): void;
  /** Prints a borderless table with columns sized to fit. */
  table(columns: readonly string[], rows: readonly (readonly string[])[]): void;
  /** Prints an error to stderr. */
  error(sentence: string): void;
  /** Prints progress to stderr, overwriting the previous step on a terminal. */
  step(text: string): void;
  /** Clears the progress line. */
  done(): void;
}

const GAP = 2;

export function createCliOutput({ stdout, stderr } = process): CliOutput {
  let shown = '';
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    process.exit(0);
  });

  const line = (text = '') => void stdout.write(`${terminalText(text)}\n`);

  function step(text: string): void {
    // Files and pipes get only the stable prefix of a step such as `writing Series: 5000 rows`.
    const [what = ''] = text.split(':');
    if (stderr.isTTY) stderr.write(`\r\u001b[K${text.slice(0, (stderr.columns || 80) - 1)}`);
    else if (what !== shown) stderr.write(`${what}\n`);
    shown = what;
  }

  function done(): void {
    if (stderr.isTTY && shown !== '') stderr.write('\r\u001b[K');
    shown = '';
  }

  return {
    line,
    json: (value) => void stdout.write(`${terminalJson(value)}\n`),
    table(columns, raw) {
      const rows = raw.map((row) => row.map(terminalCell));
      const widths = columns.map((title, index) =>
        Math.max(title.length, ...rows.map((row) => row[index]?.length ?? 0)),
      );
      for (const row of [columns, ...rows]) {
        line(
          row
            .map((cell, index) => cell.padEnd((widths[index] ?? 0) + GAP))
            .join('')
            .trimEnd(),
        );
      }
    },
    error(sentence) {
      done();
      stderr.write(`opsbro: ${terminalText(sentence)}\n`);
    },
    step,
    done,
  };
}
