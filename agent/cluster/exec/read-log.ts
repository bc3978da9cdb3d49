import { constants, readdirSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { posix } from 'node:path';
import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { encodingOf, LineSplitter } from '@/agent/collectors/logs/line-splitter';
import type { LogLine } from '@/agent/collectors/logs/log-reading';
import type { ModuleConfig } from '@/agent/config/module-settings';
import { withJournalAccess } from '@/agent/platform/selinux';
import { EXEC_LIMITS, type LogTask } from '@/common/fleet/exec';
import { matchesPattern } from '@/common/fleet/exec-allowlist';
import { containerOf } from '@/common/fleet/log-source';
import { withoutColours } from '@/common/monitoring/colour-codes';
import { hasErrno } from '@/common/node/atomic-file';
import type { ExecJob, JobOutcome } from './exec-job';
import { type ProcessContext, runProcess } from './run-process';

type AllowedLogs = ModuleConfig['logs'];

export interface LogContext extends ProcessContext {
  /** The parameters of a loaded pack. */
  parametersOf?(pack: string): CollectorParameters | undefined;
}

/** How far back a search reads. */
const SEARCH_BYTES = 32 * 2 ** 20;
const SEARCH_ENTRIES = 100_000;
const LINE_LENGTH_MAX = 4_096;
const UNIT = /^\w[\w@.:-]*$/;
/** Lines that journalctl adds, such as `-- No entries --`. Entries start with a date. */
const JOURNAL_MARKER = /^-- .* --$/;
const OK: JobOutcome = { state: 'ok', exitCode: 0, reason: '' };

export function isLogAllowed(
  source: string,
  { units, files, containers = [] }: AllowedLogs,
): boolean {
  if (source === '') return true;
  const container = containerOf(source);
  if (container !== undefined)
    return UNIT.test(container) && containers.some((each) => matchesPattern(container, each));
  if (source.startsWith('/')) return files.some((pattern) => matchesPattern(source, pattern));
  // The listing offers wildcard entries, which journalctl expands itself.
  if (units.includes(source)) return true;
  const short = (unit: string) => unit.replace(/\.service$/, '');
  return UNIT.test(source) && units.some((unit) => matchesPattern(short(source), short(unit)));
}

/** Writes the last matching lines of an allowed source to the job. */
export async function readLog(
  task: LogTask,
  job: ExecJob,
  context: LogContext & { readonly allowed: AllowedLogs },
): Promise<JobOutcome> {
  const container = containerOf(task.source);
  const isJournal = task.source !== '' && !task.source.startsWith('/') && container === undefined;
  const count = task.search === '' ? task.lines : SEARCH_ENTRIES;
  const lines = task.source === '' ? Number.POSITIVE_INFINITY : task.lines;
  const tail = new Tail({ ...task, lines }, isJournal ? JOURNAL_MARKER : undefined);
  let outcome = OK;
  if (task.source === '') tail.push((await listSources(context, job)).join('\n'));
  else if (container !== undefined) {
    const { containerLines } = await import('./container-logs');
    for await (const line of containerLines(container, count, context, job.signal))
      tail.push(`${line}\n`);
  } else if (!isJournal) await readFile(task, tail, job);
  else {
    // --quiet would also hide that the journal is missing or unreadable.
    const words = ['journalctl', '--no-pager', '--all', '--output=short-iso'];
    const write: ExecJob['write'] = (stream, text) =>
      stream === 'stdout' ? tail.push(text) : job.write(stream, text);
    words.push(`--unit=${task.source}`, `--lines=${count}`);
    outcome = await runProcess(withJournalAccess(words), { signal: job.signal, write }, context);
  }
  tail.writeTo(job);
  return outcome;
}

/** Links are refused: whoever writes a log directory could point one at any file. */
async function openLog(path: string): Promise<FileHandle> {
  try {
    return await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) throw new Error(`${path} does not exist.`, { cause });
    if (!hasErrno(cause, 'ELOOP')) throw cause;
    throw new Error(`${path} is a symbolic link. Add its target to logs.files.`, { cause });
  }
}

async function readFile({ source, search }: LogTask, tail: Tail, job: ExecJob): Promise<void> {
  const file = await openLog(source);
  try {
    const stat = await file.stat();
    if (!stat.isFile()) throw new Error(`${source} is not a regular file.`);
    if (stat.size === 0) return;
    const bytes = search === '' ? 8 * EXEC_LIMITS.outputLength : SEARCH_BYTES;
    // An even offset keeps UTF-16 aligned.
    const start = 2 * Math.ceil(Math.max(0, stat.size - bytes) / 2);
    if (start > 0 && search !== '') job.write('stderr', 'Searched only the last 32 MiB.\n');
    const range = { start, end: stat.size - 1, autoClose: false };
    const { buffer: head, bytesRead } = await file.read(Buffer.alloc(64), { position: 0 });
    const splitter = new LineSplitter(encodingOf(head.subarray(0, bytesRead)), start > 0);
    const textOf = ({ text }: LogLine): string => `${text}\n`;
    for await (const chunk of file.createReadStream(range)) {
      if (job.signal.aborted) return;
      tail.push(Array.from(splitter.lines(chunk), textOf).join(''));
    }
    tail.push(splitter.unterminated(splitter.rest).text);
  } finally {
    await file.close();
  }
}

async function listSources(
  context: LogContext & { readonly allowed: AllowedLogs },
  { signal }: ExecJob,
): Promise<string[]> {
  const { units, files, containers = [] } = context.allowed;
  const ofContainers =
    containers.length === 0
      ? []
      : await (await import('./container-logs')).containerSources(context, signal);
  const expand = (pattern: string) => {
    const directory = posix.dirname(pattern);
    try {
      const paths = readdirSync(directory).map((name) => posix.join(directory, name));
      return paths.filter((path) => matchesPattern(path, pattern)).sort();
    } catch (error) {
      return hasErrno(error, 'ENOENT') ? [] : [pattern];
    }
  };
  return [
    ...units,
    ...files.flatMap((file) => (file.includes('*') ? expand(file) : file)),
    ...ofContainers.filter((source) => isLogAllowed(source, context.allowed)),
  ];
}

/** Keeps the last matching lines of a stream. */
class Tail {
  readonly #count: number;
  readonly #search: string;
  readonly #ignored: RegExp | undefined;
  #lines: string[] = [];
  #partial = '';

  constructor({ lines, search }: LogTask, ignored: RegExp | undefined) {
    this.#ignored = ignored;
    this.#count = lines;
    this.#search = search.toLowerCase();
  }

  push(text: string): void {
    const lines = (this.#partial + text).split('\n');
    this.#partial = (lines.pop() ?? '').slice(0, EXEC_LIMITS.outputLength);
    const isFound = (line: string): boolean => line.toLowerCase().includes(this.#search);
    const matches = lines.filter(
      (line) => (isFound(line) || isFound(withoutColours(line))) && !this.#ignored?.test(line),
    );
    const shorten = (line: string) =>
      line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX)}…` : line;
    // Copied, because a substring would keep its whole chunk in memory.
    const kept = matches.slice(-this.#count).map((line) => Buffer.from(shorten(line)).toString());
    this.#lines = [...this.#lines, ...kept].slice(-this.#count);
  }

  /** Drops the oldest lines if the output limit is reached. */
  writeTo(job: ExecJob): void {
    if (this.#partial !== '') this.push('\n');
    const text = this.#lines.map((line) => `${line}\n`).join('');
    const surplus = text.length - EXEC_LIMITS.outputLength;
    if (surplus > 0) job.write('stderr', 'Older lines were omitted to fit the output limit.\n');
    job.write('stdout', surplus > 0 ? text.slice(text.indexOf('\n', surplus) + 1) : text);
  }
}
