import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Host } from '@/agent/collectors/host';
import { type Invocation, locateCode } from './code-locations';
import { LANGUAGES } from './languages';
import { type Change, LatestChanges } from './latest-changes';
import { LibrarySummaries } from './library-summaries';
import { ProcessFiles } from './process-files';
import { afterStartOf } from './process-start';
import { isInstalled, JAVA_ARCHIVE, openArchives } from './replaced-files';
import { SourceFiles } from './source-files';

const JAVA = /^(?:java|jsvc)$/;
const APPLICATION_SERVER = /^(?:uwsgi(?:-core)?|apache2|httpd)$/;
const PROC_BYTES_MAX = 2_097_152;
const FILES_PER_PAUSE = 100;

export interface ReplacedSource {
  readonly file: string;
  /** Nothing shows that the process loaded this file, but it could have. */
  readonly isGuess?: true;
}

type SourceChange = Change & ReplacedSource;

/**
 * Finds interpreted code that was replaced after a process loaded it. Interpreters close their
 * source files, so these are inferred from the imports. Nothing is executed.
 * An instance serves one scan, in which the workers of a service share a result, and services
 * share their libraries.
 */
export class ReplacedCode {
  readonly #host: Host;
  readonly #signal: AbortSignal;
  readonly #known = new Map<string, SourceChange[]>();
  readonly #summaries = new LibrarySummaries();

  constructor(host: Host, signal: AbortSignal) {
    this.#host = host;
    this.#signal = signal;
  }

  /**
   * @returns `undefined` if there is none, or if the process has ended
   * @throws {Error} if the process cannot be inspected
   */
  async find(pid: string, unit: string | undefined): Promise<ReplacedSource | undefined> {
    const host = this.#host;
    const program = host.readLink(`/proc/${pid}/exe`)?.replace(/ \(deleted\)$/, '') ?? '';
    const name = posix.basename(program);
    try {
      if (JAVA.test(name)) return findReplacedArchive(host, pid, program);
      const invocation = await readInvocation(host, pid, name, unit);
      if (invocation === undefined) return undefined;
      const isAfterStart = afterStartOf(host, pid);
      const changes = await this.#changes(new ProcessFiles(host, pid, program), invocation);
      return changes.find(({ atMs }) => atMs === undefined || isAfterStart(atMs));
    } catch (error) {
      if (host.readLink(`/proc/${pid}/exe`) === undefined) return undefined;
      throw error;
    }
  }

  async #changes(files: ProcessFiles, invocation: Invocation): Promise<SourceChange[]> {
    const locations = locateCode(files, invocation);
    const removed = locations.scripts.find(
      (path) => isInstalled(path) && files.kindOf(path) === 'missing',
    );
    if (removed !== undefined) return [{ file: removed, atMs: undefined }];
    const key = createHash('sha256')
      .update(JSON.stringify([files.view, files.program, files.hasHiddenCode, locations]))
      .digest('hex');
    const changes =
      this.#known.get(key) ??
      (await this.#importedThenGuessed(
        files,
        new SourceFiles(files, invocation.language, locations, this.#summaries),
      ));
    if (!files.hasEnded()) this.#known.set(key, changes);
    return changes;
  }

  async #importedThenGuessed(files: ProcessFiles, sources: SourceFiles): Promise<SourceChange[]> {
    const imported = await this.#latest(files, sources.imported());
    const guessed = await this.#latest(files, sources.guessed());
    return [...imported, ...guessed.map((change) => ({ ...change, isGuess: true as const }))];
  }

  async #latest(files: ProcessFiles, sources: Iterable<string | undefined>): Promise<Change[]> {
    const latest = new LatestChanges(files);
    let count = 0;
    for (const file of sources) {
      if (++count % FILES_PER_PAUSE === 0) await setImmediate(undefined, { signal: this.#signal });
      if (file !== undefined) latest.add(file);
    }
    return latest.list();
  }
}

/** Application servers close archives that they have loaded, so those beside an open one count too. */
function findReplacedArchive(host: Host, pid: string, program: string): ReplacedSource | undefined {
  const open = openArchives(host, pid);
  const replaced = open.find(({ isReplaced }) => isReplaced);
  if (replaced !== undefined) return { file: replaced.path };
  const files = new ProcessFiles(host, pid, program);
  const isAfterStart = afterStartOf(host, pid);
  const file = [...new Set(open.map(({ path }) => posix.dirname(path)))]
    .flatMap((directory) => files.list(directory).map((name) => posix.join(directory, name)))
    .find((path) => JAVA_ARCHIVE.test(path) && isAfterStart(files.changedMs(path) ?? 0));
  return file === undefined ? undefined : { file, isGuess: true };
}

async function readInvocation(
  host: Host,
  pid: string,
  name: string,
  unit: string | undefined,
): Promise<Invocation | undefined> {
  const direct = LANGUAGES.find(({ program }) => program.test(name));
  if (direct === undefined && !APPLICATION_SERVER.test(name)) return undefined;
  const mappings = await readStart(host, `/proc/${pid}/maps`);
  const language = direct ?? LANGUAGES.find(({ embedded }) => embedded?.test(mappings));
  if (language === undefined) return undefined;
  const entriesOf = async (file: string) =>
    (await readStart(host, `/proc/${pid}/${file}`)).split('\0').filter(Boolean);
  const variables = (await entriesOf('environ')).map((entry): [string, string] => {
    const [key = '', ...value] = entry.split('=');
    return [key, value.join('=')];
  });
  const words = direct === undefined ? [] : await entriesOf('cmdline');
  return { language, words, environment: new Map(variables), mappings, unit };
}

/** Asynchronous, because these files wait for the process's memory. */
async function readStart(host: Host, path: string): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const piece of host.stream(path)) {
    text += decoder.decode(piece, { stream: true });
    if (text.length >= PROC_BYTES_MAX) break;
  }
  return text;
}
