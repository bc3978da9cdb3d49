import { mkdirSync } from 'node:fs';
import pino, { type Logger } from 'pino';
import { createStream, type RotatingFileStream } from 'rotating-file-stream';
import type { Clock } from '@/common/base/clock';
import type { Log, LogLevel } from '@/common/base/log';
import { formatLogLine } from './log-line';
import type { LogTap } from './log-tap';

export interface LogOutputOptions {
  readonly clock: Clock;
  readonly level: LogLevel;
  /** Directory for `<part>.log` files, created if missing. Omit to disable file logging. */
  readonly directory?: string;
  /** Rotation size. Default: 5 MB. */
  readonly fileSizeBytes?: number;
  /** Rotated files kept per component. Default: 5. */
  readonly filesMax?: number;
  /** Additional console output. Omit for programs that print their own output. */
  readonly console?: LogConsole;
  readonly tap?: LogTap;
}

/** The required subset of stdout. */
export interface LogConsole {
  write(text: string): unknown;
  /** Selects human-readable lines instead of JSON. */
  readonly isTTY?: boolean;
  readonly colors?: boolean;
}

export interface LogOutput {
  readonly log: Log;
  /** Resolves when all lines are flushed. */
  close(): Promise<void>;
}

const FILE_SIZE_BYTES = 5_000_000;
const FILES_MAX = 5;
const PART_FORM = /^[a-z][a-z0-9-]{0,31}$/;

/**
 * Creates the process logger, which writes JSON lines to size-rotated files per component, and to
 * the console.
 * @param part default component name
 */
export function createLogOutput(part: string, options: LogOutputOptions): LogOutput {
  const files = new LogFiles(options);
  const parts = new Map<string, Log>();
  const partLog = (name: string): Log => {
    const known = parts.get(name);
    if (known !== undefined) return known;
    if (!PART_FORM.test(name)) throw new Error(`log part ${name}: expected lower-case words and -`);
    const made = createPartLog(name, options, files, partLog);
    parts.set(name, made);
    return made;
  };
  return { log: partLog(part), close: () => files.close() };
}

function createPartLog(
  part: string,
  options: LogOutputOptions,
  files: LogFiles,
  partLog: (name: string) => Log,
): Log {
  const { clock, level, console, tap } = options;
  tap?.register(part);
  const pretty = console?.isTTY === true;
  const lines: Logger = pino(
    {
      level,
      base: { part },
      timestamp: () => `,"time":"${new Date(clock.wallMs()).toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    {
      write(line: string) {
        files.write(part, line);
        if (!pretty) console?.write(line);
      },
    },
  );
  const at =
    (name: LogLevel) =>
    (message: string, fields: Record<string, unknown> = {}) => {
      const isEnabled = lines.isLevelEnabled(name);
      if (!isEnabled && name === 'debug' && tap?.isFollowed(part) !== true) return;
      const record = { wallMs: clock.wallMs(), level: name, part, message, fields };
      tap?.add(record);
      if (!isEnabled) return;
      lines[name](fields, message);
      if (pretty) console.write(formatLogLine(record, console.colors === true));
    };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    part: partLog,
  };
}

/** One rotating file per component, opened on first write. */
class LogFiles {
  readonly #options: LogOutputOptions;
  readonly #streams = new Map<string, RotatingFileStream>();
  #closed = false;

  constructor(options: LogOutputOptions) {
    this.#options = options;
    if (options.directory !== undefined) {
      mkdirSync(options.directory, { recursive: true, mode: 0o700 });
    }
  }

  write(part: string, line: string): void {
    const { directory } = this.#options;
    if (directory === undefined || this.#closed) return;
    const stream = this.#streams.get(part) ?? this.#open(directory, part);
    stream.write(line);
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([...this.#streams.values()].map((stream) => ended(stream)));
  }

  #open(directory: string, part: string): RotatingFileStream {
    const { fileSizeBytes = FILE_SIZE_BYTES, filesMax = FILES_MAX } = this.#options;
    const stream = createStream(rotatedName(part), {
      path: directory,
      size: `${fileSizeBytes}B`,
      rotate: filesMax,
      mode: 0o600,
    });
    // A full disk must not end the process; the console still has the line.
    stream.on('error', () => this.#streams.delete(part));
    this.#streams.set(part, stream);
    return stream;
  }
}

/** `agent.log`, then `agent.1.log` and so on for rotated files, newest first. */
function rotatedName(part: string): (index: number | Date | null) => string {
  return (index) => (typeof index === 'number' ? `${part}.${index}.log` : `${part}.log`);
}

function ended(stream: RotatingFileStream): Promise<void> {
  return new Promise((resolve) => {
    stream.once('error', () => resolve());
    stream.end(() => resolve());
  });
}
