export type RuleParameters = Readonly<Record<string, unknown>>;

/** One thing that a rule has put on its hosts. */
export interface DeclaredThing {
  /** The same for two rules that manage the same thing. */
  readonly id: string;
  readonly text: string;
  /** The file that it is, or is a part of. */
  readonly file?: { readonly path: string; readonly isWhole: boolean };
  /** The type and parameters of the rule that removes it. */
  readonly removal?: readonly [type: string, parameters: RuleParameters];
}

type Describe = (given: RuleParameters) => readonly DeclaredThing[];

const TEXT_LENGTH_MAX = 200;

function picked(given: RuleParameters, keys: readonly string[]): RuleParameters {
  return Object.fromEntries(keys.flatMap((key) => (key in given ? [[key, given[key]]] : [])));
}

function shown(value: unknown): string {
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}

function listOf(value: unknown): readonly unknown[] {
  return value === undefined ? [] : [value].flat();
}

function manual(text: string): DeclaredThing[] {
  return [{ id: text, text }];
}

/** For a type that removes it with `present: false` and these keys. */
function absent(
  type: string,
  keys: readonly string[],
  text: (given: RuleParameters) => string,
): [string, Describe] {
  return [
    type,
    (given) => {
      const identity = picked(given, keys);
      const removal = [type, { ...identity, present: false }] as const;
      return [{ id: text(given), text: text(given), removal }];
    },
  ];
}

function wholeFile(path: unknown): DeclaredThing[] {
  const text = `the file ${shown(path)}`;
  const removal = ['file-content', { file: path, present: false }] as const;
  return [{ id: text, text, file: { path: String(path), isWhole: true }, removal }];
}

function fileLine(given: RuleParameters): DeclaredThing[] {
  const { file, line, match, section } = given;
  // The pattern also finds a line whose values have changed since, and needs no secret.
  const usesMatch = match !== undefined && (line === undefined || String(line).includes('{{'));
  const what = usesMatch ? `that matches ${shown(match)}` : `“${shown(line)}”`;
  const place = section === undefined ? '' : `section [${shown(section)}] of `;
  const keys = ['file', 'section', usesMatch ? 'match' : 'line', 'check'];
  return [
    {
      id: JSON.stringify(['line', file, match ?? line, section]),
      text: `the line ${what} in ${place}${shown(file)}`,
      file: { path: String(file), isWhole: false },
      removal: ['file-line', { ...picked(given, keys), present: false }],
    },
  ];
}

function fileBlock(given: RuleParameters): DeclaredThing[] {
  const text = `the text after “${shown(given.start)}” in ${shown(given.file)}`;
  const emptied = { ...picked(given, ['file', 'start', 'end', 'check']), block: '' };
  const file = { path: String(given.file), isWhole: false };
  return [{ id: text, text, file, removal: ['file-block', emptied] }];
}

function generated(given: RuleParameters): DeclaredThing[] {
  if (given.match !== undefined) return fileLine(given);
  return given.start === undefined ? wholeFile(given.file) : fileBlock(given);
}

function keysOf({ user, keys }: RuleParameters): DeclaredThing[] {
  return listOf(keys).map((key) => {
    const name = shown(String(key).includes('{{') ? key : String(key).split(/\s+/).at(-1));
    return {
      id: JSON.stringify(['key', user, /AAAA\S+/.exec(String(key))?.[0] ?? key]),
      text: `the SSH key ${name} of ${shown(user)}`,
      removal: [
        'authorized-keys',
        { user, keys: isReference(keys) ? keys : [key], present: false },
      ],
    };
  });
}

function packagesOf({ packages }: RuleParameters): DeclaredThing[] {
  return listOf(packages).map((name) => {
    const text = `the package ${shown(name)}`;
    const own = isReference(packages) ? packages : [name];
    return { id: text, text, removal: ['package', { packages: own, installed: false }] };
  });
}

/** Such as `"{{ parameters.packages }}"`, which stands for a whole list. */
function isReference(value: unknown): boolean {
  return typeof value === 'string' && value.includes('{{');
}

function serviceOf({ service, running, enabled }: RuleParameters): DeclaredThing[] {
  const id = `service ${String(service).replace(/\.service$/, '')}`;
  if (!isOn(running) && !isOn(enabled)) return [{ id, text: `the stopped or disabled ${id}` }];
  const off = {
    ...(isOn(running) && { running: false }),
    ...(isOn(enabled) && { enabled: false }),
  };
  const text = `the ${isOn(running) ? 'running' : 'enabled'} ${id}`;
  return [{ id, text, removal: ['service', { service, ...off }] }];
}

function isOn(value: unknown): boolean {
  return value !== undefined && !isOff(value);
}

function commandEffect({ creates, run, stdin, environment }: RuleParameters): DeclaredThing[] {
  if (creates !== undefined) return manual(`${shown(creates)}, and whatever else its command did`);
  // Many rules run the same program, such as psql, with different input.
  const id = JSON.stringify(['command', run, stdin, environment]);
  return [{ id, text: `whatever the command “${shown(listOf(run).join(' '))}” did` }];
}

function isOff(value: unknown): boolean {
  return /^(?:false|no|off|0)$/i.test(String(value));
}

const THINGS: ReadonlyMap<string, Describe> = new Map<string, Describe>([
  ['archive', ({ directory }) => manual(`the extracted files in ${shown(directory)}`)],
  ['authorized-keys', keysOf],
  ['auto-logout', () => manual('the idle timeout')],
  ['command', commandEffect],
  absent('cron-job', ['name'], ({ name }) => `the cron job ${shown(name)}`),
  ['directory', ({ directory }) => manual(`the directory ${shown(directory)}`)],
  ['file-block', fileBlock],
  ['file-content', ({ file }) => wholeFile(file)],
  ['file-integrity', () => []],
  ['file-line', fileLine],
  ['file-rights', ({ file }) => manual(`the owner and mode of ${shown(file)}`)],
  absent(
    'firewall-rule',
    ['family', 'table', 'chain', 'rule'],
    ({ rule, chain = 'input' }) => `the firewall rule “${shown(rule)}” in chain ${shown(chain)}`,
  ),
  ['generator', generated],
  [
    'get-url',
    ({ file, url, dest_directory }) =>
      file === undefined
        ? manual(`the download of ${shown(url)} in ${shown(dest_directory)}`)
        : wholeFile(file),
  ],
  ['git-checkout', ({ directory }) => manual(`the checkout in ${shown(directory)}`)],
  ['group', ({ name }) => manual(`the group ${shown(name)}`)],
  absent(
    'hosts-entry',
    ['address', 'names', 'file'],
    ({ names }) => `the hosts entry for ${listOf(names).map(shown).join(', ')}`,
  ),
  ['kernel-module', ({ module }) => manual(`the setting of the kernel module ${shown(module)}`)],
  ['login-banner', () => manual('the login banner')],
  ['motd', () => manual('the message of the day')],
  absent('mount', ['mount_point'], ({ mount_point }) => `the mount ${shown(mount_point)}`),
  absent('nfs-export', ['directory'], ({ directory }) => `the NFS export ${shown(directory)}`),
  absent('nfs-mount', ['mount_point'], ({ mount_point }) => `the mount ${shown(mount_point)}`),
  ['package', packagesOf],
  absent(
    'registry',
    ['key', 'value_name'],
    ({ key, value_name }) => `the registry value ${shown(value_name)} in ${shown(key)}`,
  ),
  ['repository', ({ name }) => manual(`the repository ${shown(name)} and its key`)],
  ['resolver', () => manual('the DNS servers in /etc/resolv.conf')],
  absent('route', ['to', 'via', 'device'], ({ to }) => `the route to ${shown(to)}`),
  ['service', serviceOf],
  [
    'sshd',
    ({ settings, instead }) =>
      Object.keys({ ...Object(settings), ...Object(instead) }).flatMap((name) =>
        manual(`the sshd setting ${name}`),
      ),
  ],
  absent('sudoers', ['name'], ({ name }) => `the sudoers entry ${shown(name)}`),
  absent('symlink', ['link'], ({ link }) => `the symlink ${shown(link)}`),
  ['sysctl', ({ key }) => manual(`the kernel parameter ${shown(key)}`)],
  absent('systemd-timer', ['name'], ({ name }) => `the timer ${shown(name)}`),
  absent('user', ['name'], ({ name }) => `the account ${shown(name)}`),
]);

/** A test fails if a rule type is missing here. */
export const DESCRIBED_TYPES: readonly string[] = [...THINGS.keys()];

/** What a rule manages. Parameters are as written, with their references. */
export function declaredThings(type: string, given: RuleParameters): readonly DeclaredThing[] {
  return THINGS.get(type)?.(given) ?? [];
}

/** Whether the rule itself is a removal, which leaves nothing. */
export function isRemoval(type: string, { present, installed, block }: RuleParameters): boolean {
  return isOff(present) || isOff(installed) || (type === 'file-block' && block === '');
}
