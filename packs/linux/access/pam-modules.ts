import { posix } from 'node:path';
import type { TrackedFiles } from '../privileges/tracked-files';
import { configLines } from './config-lines';
import { allOf, type Finding, isUnknown, type Unknown, unknown } from './finding';
import type { LocalUser } from './local-users';
import type { PamRule, PamType } from './pam-config';

/** The values that a module can return for someone who knows the password, if there is one. */
export type PamResults = readonly string[] | Unknown;

export interface PamContext {
  readonly files: TrackedFiles;
  readonly hasSssd: boolean;
  readonly type: PamType;
}

type Module = (user: LocalUser) => PamResults;
type ModuleReader = (rule: PamRule, context: PamContext) => Module | undefined;

/** A limit on sessions, or one on resources that may be too low to start a shell. */
const BLOCKING_LIMIT =
  /\s(?:max(?:sys)?logins\s|(?:nproc|nofile)\s+\d{1,2}\b|(?:as|data)\s+\d{1,5}\b|stack\s+\d{1,3}\b|cpu\s+0\b)/;

const SUCCESS = ['success'];
const IGNORE = ['ignore'];

const returns =
  (results: PamResults): Module =>
  () =>
    results;

/** A module that prepares a session and denies nobody. */
const sessionOnly: ModuleReader = (_rule, { type }) =>
  type === 'session' ? returns(SUCCESS) : undefined;

/** The modules that are understood. A reader returns `undefined` for a use that is not. */
const MODULES: Readonly<Record<string, ModuleReader>> = {
  ...Object.fromEntries(
    `keyinit lastlog lastlog2 loginuid mail mkhomedir motd oddjob_mkhomedir selinux systemd tmpdir
     tty_audit umask wtmpdb`
      .split(/\s+/)
      .map((name) => [name, sessionOnly]),
  ),
  permit: () => returns(SUCCESS),
  deny: (_rule, { type }) => returns([type === 'session' ? 'session_err' : 'auth_err']),
  env: (_rule, { type }) =>
    type === 'account' ? undefined : returns(type === 'auth' ? IGNORE : SUCCESS),
  faildelay: (_rule, { type }) => (type === 'auth' ? returns(IGNORE) : undefined),
  cap: (_rule, { type }) => (type === 'auth' ? returns(['success', 'ignore']) : undefined),
  localuser: ({ options }) => (options === '' ? returns(SUCCESS) : undefined),
  sss: (_rule, { hasSssd }) => (hasSssd ? undefined : returns(['authinfo_unavail'])),
  access: (rule, context) => withoutRules(rule, context, { name: 'access' }),
  time: (rule, context) => withoutRules(rule, context, { name: 'time' }),
  namespace: (rule, context) => withoutRules(rule, context, { name: 'namespace' }),
  sepermit: (rule, context) => withoutRules(rule, context, { name: 'sepermit', results: IGNORE }),
  limits: (rule, context) => withoutRules(rule, context, { name: 'limits', only: BLOCKING_LIMIT }),
  unix,
  nologin,
  faillock,
  succeed_if: succeedIf,
  // The limit between system and regular accounts varies, and stock stacks allow both.
  usertype: () => returns(['success', 'auth_err']),
};

const LIBRARIES = ['/usr/lib64', '/lib64', '/usr/lib', '/lib'].flatMap((directory) =>
  ['', '/x86_64-linux-gnu', '/aarch64-linux-gnu'].map((arch) => `${directory}${arch}/security`),
);

/** How a rule's module treats each account. */
export function readPamModule(rule: PamRule, context: PamContext): Module {
  const { files } = context;
  const { module, source } = rule;
  const library = LIBRARIES.find((each) => files.permissions(`${each}/pam_permit.so`));
  if (
    library !== undefined &&
    !module.includes('$') &&
    !files.permissions(posix.resolve(library, module))
  )
    return returns(['module_unknown']);
  const [, name = ''] = /^pam_(\w+)\.so$/.exec(module) ?? [];
  const read = Object.hasOwn(MODULES, name) ? MODULES[name]?.(rule, context) : undefined;
  return read ?? returns(unknown(source, `${module} is not evaluated`));
}

function resultsOf(finding: Finding, failure: string): PamResults {
  if (isUnknown(finding)) return finding;
  return finding === 'yes' ? SUCCESS : [failure];
}

const UNIX_OPTIONS = /^(?:(?:nullok(?:_secure)?|try_first_pass|nodelay|audit|debug|quiet)\s*)*$/;

function unix({ options }: PamRule, { type }: PamContext): Module | undefined {
  if (type === 'session') return returns(SUCCESS);
  if (!UNIX_OPTIONS.test(options)) return undefined;
  if (type === 'auth') return ({ hasPassword }) => resultsOf(hasPassword, 'auth_err');
  return ({ isActive, isPasswordCurrent }) =>
    resultsOf(
      allOf([isActive, isPasswordCurrent]),
      isActive === 'no' ? 'acct_expired' : 'authtok_expired',
    );
}

function nologin({ options }: PamRule, { files }: PamContext): Module | undefined {
  if (options !== '') return undefined;
  const blocked = nologinFile(files, ['/etc/nologin', '/var/run/nologin']);
  return ({ uid }) => (uid !== 0 && blocked) || IGNORE;
}

/** The file is temporary, as during a shutdown, so it proves no lack of access either. */
export function nologinFile(files: TrackedFiles, paths: readonly string[]): Unknown | undefined {
  const path = paths.find((each) => files.permissions(each) !== undefined);
  return path === undefined ? undefined : unknown(path, 'only root can log in while it exists');
}

function faillock({ options }: PamRule, { files, type }: PamContext): Module | undefined {
  if (/\b(?:dir|conf)=/.test(options)) return undefined;
  if (type === 'account') return returns(SUCCESS);
  if (options.includes('authfail')) return returns(['ignore', 'auth_err']);
  const [, directory = '/var/run/faillock'] =
    /^\s*dir\s*=\s*(\S+)/m.exec(files.text('/etc/security/faillock.conf')) ?? [];
  const tallies = new Set(files.paths(directory));
  return ({ name }) => {
    const path = `${directory}/${name}`;
    const hasFailed = tallies.has(path) && files.text(path) !== '';
    return hasFailed ? unknown(path, 'failed logins may have locked the account') : SUCCESS;
  };
}

/** The conditions of stock stacks, which only choose between other modules. */
function succeedIf({ options }: PamRule): Module | undefined {
  const condition = options.replace(/\b(?:quiet\w*|use_uid)\b/g, '').trim();
  const isStock = /^(?:uid [<>]=? \d+|service (?:in crond|!~ gdm\* service !~ su\*))$/.test(
    condition,
  );
  return isStock ? returns(['success', 'auth_err']) : undefined;
}

interface RuleFiles {
  /** `access` stands for /etc/security/access.conf and access.d. */
  readonly name: string;
  /** The lines that can deny a login. Default: all. */
  readonly only?: RegExp;
  readonly results?: readonly string[];
}

/** A module that denies nobody until its configuration has rules. */
function withoutRules(
  { options }: PamRule,
  { files }: PamContext,
  { name, only = /^/, results = SUCCESS }: RuleFiles,
): Module | undefined {
  const main = `/etc/security/${name}.conf`;
  if (options.includes('=')) return undefined;
  const [line] = [main, ...files.paths(`/etc/security/${name}.d`)]
    .filter((path) => path.endsWith('.conf'))
    .flatMap((path) => configLines(files, path))
    .filter(({ text }) => only.test(text));
  if (line !== undefined)
    return returns(unknown(line.source, `pam_${name} rules are not evaluated`));
  return name === 'limits' || files.permissions(main) ? returns(results) : undefined;
}
