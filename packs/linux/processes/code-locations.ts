import { posix } from 'node:path';
import { type Language, PYTHON } from './languages';
import type { ProcessFiles } from './process-files';

/** What a process shows about itself. It controls all of this. */
export interface Invocation {
  readonly language: Language;
  /** The command line; empty if the interpreter is embedded. */
  readonly words: readonly string[];
  readonly environment: ReadonlyMap<string, string>;
  readonly mappings: string;
  readonly unit: string | undefined;
}

/** Where an interpreter's code starts, and where it finds libraries. */
export interface CodeLocations {
  readonly scripts: readonly string[];
  /** Arguments can be code, or name a module, as in `gunicorn shop.wsgi`. */
  readonly arguments: readonly string[];
  /** False if the command line does not show what runs. */
  readonly isKnown: boolean;
  readonly application: readonly string[];
  readonly libraries: readonly string[];
  readonly standard: readonly string[];
}

const ITEMS_MAX = 256;
const PATH_LENGTH_MAX = 1_024;
/** As in `sys.path.insert(0, '/usr/share/app')` and `use lib '/opt/app/lib'`. */
const QUOTED_PATH = /['"](\/(?:usr|opt)\/[\w.-]{1,99}\/[\w./-]{1,200})['"]/g;
/** The next word is a module to load first. */
const PRELOAD = /^(?:-r|--require|--import|--loader)$/;

export function locateCode(files: ProcessFiles, invocation: Invocation): CodeLocations {
  const { language, environment, words } = invocation;
  // A process that sets its title joins the words.
  const all = (words.length === 1 ? words.join('').split(' ') : words).slice(0, ITEMS_MAX);
  const { scripts, isKnown } = scriptsOf(files, invocation, all);
  const application = pathsOf(files, [
    ...scripts.flatMap((path) => [
      posix.dirname(path),
      ...[...(files.read(path) ?? '').matchAll(QUOTED_PATH)].map(([, quoted = '']) => quoted),
    ]),
    files.workingDirectory,
    ...(environment.get(language.variable ?? '')?.split(':') ?? []),
    // As in `-Ilib`, `--chdir /opt/app` and `--pythonpath=/opt/app`.
    ...all.slice(1).map((word) => word.replace(/^(?:-I|--[\w-]+=)/, '')),
  ]).filter((path) => path !== '/' && files.kindOf(path) === 'directory');

  const { base, prefixes } = prefixesOf(files, invocation, all[0] ?? '');
  const name = language.embedded?.exec(invocation.mappings)?.[0] ?? posix.basename(files.program);
  const version = /\d+\.\d+/.exec(name)?.[0] ?? '*';
  const below = (prefix: string, patterns: readonly string[]) =>
    patterns.flatMap((pattern) => files.glob(prefix, pattern.replace('VERSION', version)));
  const libraries = prefixes.flatMap((prefix) => below(prefix, language.libraries));
  const standard = below(base, language.standard);
  return { scripts, arguments: all.slice(1), isKnown, application, libraries, standard };
}

function pathsOf(files: ProcessFiles, words: readonly string[]): string[] {
  const paths = words.filter((word) => /^[^-]/.test(word) && word.length <= PATH_LENGTH_MAX);
  return [...new Set(paths.slice(0, ITEMS_MAX).map((path) => files.absolute(path)))];
}

function scriptsOf(
  files: ProcessFiles,
  { language, words, unit = '' }: Invocation,
  all: readonly string[],
): Pick<CodeLocations, 'scripts' | 'isKnown'> {
  const resolved = (paths: string[]) =>
    pathsOf(files, paths).flatMap((path) => files.resolve(path) ?? []);
  const inlineAt = all.findIndex((word) => language.inline.test(word));
  const script = all
    .slice(0, inlineAt === -1 ? undefined : inlineAt)
    .find((word, at) => !PRELOAD.test(all[at - 1] ?? '') && isScript(files, language, word));
  if (script !== undefined)
    return {
      scripts: resolved([script]),
      isKnown: files.kindOf(files.absolute(script)) === 'file',
    };
  if (inlineAt !== -1 && words.length > 1) return { scripts: [], isKnown: true };
  const namesakes = [all[0] ?? '', unit]
    .flatMap((text) => /^[\w-]+/.exec(text)?.[0] ?? [])
    .flatMap((name) => [`/usr/sbin/${name}`, `/usr/bin/${name}`])
    .filter((path) => isScript(files, language, path));
  return { scripts: resolved(namesakes), isKnown: false };
}

function isScript(files: ProcessFiles, language: Language, word: string): boolean {
  const [path] = pathsOf(files, [word]);
  if (path === undefined || files.resolve(path) === files.program) return false;
  if (!language.source.test(path)) return files.read(path)?.startsWith('#!') ?? false;
  // A relative path is also missing after the process has changed its directory.
  return (
    files.kindOf(path) === 'file' || (word.startsWith('/') && files.kindOf(path) === 'missing')
  );
}

/** `base` is the interpreter's own installation. */
function prefixesOf(
  files: ProcessFiles,
  { language, environment, mappings }: Invocation,
  command: string,
): { base: string; prefixes: string[] } {
  const own = posix.resolve(files.program, '../..');
  const systemOf = (base: string) => (base === '/usr' ? [base, '/usr/local'] : [base]);
  if (language !== PYTHON) return { base: own, prefixes: systemOf(own) };

  const settingsOf = (prefix: string) => files.read(posix.join(prefix, 'pyvenv.cfg'));
  const base = settingsOf(own) === undefined ? own : '/usr';
  const directories = command.includes('/')
    ? [posix.dirname(command)]
    : (environment.get('PATH')?.split(':') ?? []);
  // Without a command line, only its compiled modules reveal a virtual environment.
  const mapped = mappings.matchAll(/ (\/\S{1,500}?)\/lib(?:64)?\/python[\d.]+\/site-packages\//g);
  const venv = pathsOf(files, [
    ...directories.map((directory) => `${directory}/..`),
    ...new Set([...mapped].map(([, prefix = '']) => prefix)),
    own,
  ]).find((prefix) => settingsOf(prefix) !== undefined);
  const home = environment.get('HOME');
  const shared = [...systemOf(base), ...pathsOf(files, home ? [`${home}/.local`] : [])];
  if (venv === undefined) return { base, prefixes: shared };
  const isIsolated = /^include-system-site-packages *= *false/im.test(settingsOf(venv) ?? '');
  return { base, prefixes: isIsolated ? [venv] : [venv, ...shared] };
}
