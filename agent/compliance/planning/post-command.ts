import { type CommandChange, interruptedBy } from './change';

const COMMAND_MS = 60_000;
const INTERRUPTIONS = ['restart', 'try-restart', 'condrestart', 'stop'];
const RELOADS = ['reload', 'force-reload', 'reload-or-restart', 'try-reload-or-restart'];
const PACKAGE_MANAGERS = /(?:^|\/)(?:apt|apt-get|dnf|yum|zypper|apk|pacman)$/;
/** These load or test configuration, or set permissions, and stop no service. */
const HARMLESS = [
  /^systemctl (?:-q |--quiet )?(?:daemon-reload|reset-failed|start|enable|unmask|is-active)(?: |$)/,
  /^(?:nft|ip6?tables-restore|sysctl|ldconfig|newaliases|postmap|locale-gen)(?: |$)/,
  /^(?:update-ca-certificates|update-ca-trust|restorecon|chmod|chown|mkdir|touch)(?: |$)/,
  /^(?:nginx (?:-t|-s reload)|sshd -t|haproxy -c|apache2?ctl (?:configtest|graceful))(?: |$)/,
  /^apt(?:-get)? update$/,
];

/** A command that runs after a change. One that restarts services counts as their interruption. */
export function postCommand(words: readonly string[]): CommandChange {
  const command = { is: 'command', words, timeoutMs: COMMAND_MS, isFollowUp: true } as const;
  const [first, ...others] = servicesOf(words, INTERRUPTIONS).map((name) => `service ${name}`);
  if (first === undefined) return { ...command, object: words.join(' '), ...unknownEffect(words) };
  const alsoStops = others.length > 0 && { alsoStops: others };
  return { ...command, object: first, interrupts: true, ...alsoStops };
}

/** A command after a change, with the services that its author says it restarts. */
export function declaredCommand(
  words: readonly string[],
  restarts: readonly string[] | undefined,
): CommandChange {
  const command = postCommand(words);
  if (restarts === undefined) return command;
  const { mayInterrupt: _, ...known } = command;
  if (restarts.length === 0) return known;
  const declared = restarts.map((unit) => `service ${nameOf(unit)}`);
  const [object = '', ...alsoStops] = new Set([...interruptedBy(command), ...declared]);
  // Its effect stays unknown, so that a wrong name cannot prevent the drain.
  return { ...command, object, interrupts: true, alsoStops };
}

/** What a command does, for running it once. All restarts of a service are equivalent. */
export function effectsOf(words: readonly string[]): readonly string[] {
  const verb = words.includes('stop') ? 'stop' : 'restart';
  const effects = [
    ...interruptedBy(postCommand(words)).map((service) => `${verb} ${service}`),
    ...servicesOf(words, ['reload']).map((name) => `reload service ${name}`),
  ];
  return effects.length > 0 ? effects : [JSON.stringify(words)];
}

/** What reads the changed files: the services that a command controls, or else the command. */
export function consumersOf(words: readonly string[]): readonly string[] {
  if (isPreparation(words)) return [];
  return controlsService(words)
    ? servicesOf(words, [...INTERRUPTIONS, ...RELOADS])
    : [JSON.stringify(words)];
}

export function controlsService(words: readonly string[]): boolean {
  return servicesOf(words, [...INTERRUPTIONS, ...RELOADS]).length > 0;
}

/** Marks a command whose effect on services is unknown, such as a script or a container engine. */
export function unknownEffect(words: readonly string[]): Pick<CommandChange, 'mayInterrupt'> {
  const [program = '', ...rest] = words;
  const line = [program.split('/').at(-1), ...rest].join(' ');
  const isKnown = servicesOf(words, [...INTERRUPTIONS, 'reload']).length > 0;
  if (isKnown || HARMLESS.some((pattern) => pattern.test(line))) return {};
  return { mayInterrupt: words.includes('stop') ? 'stop' : 'restart' };
}

/** The services of a plain reload, which fails unless they are running. */
export function reloadedServices(words: readonly string[]): readonly string[] {
  return servicesOf(words, ['reload']);
}

/** The system services that keep running after a command, with the changed files. */
export function activatedServices(words: readonly string[]): readonly string[] {
  // Such a program signals the main process of the service with its name.
  const signalled = /^(?:\S*\/)?([\w.-]+) -s reload$/.exec(words.join(' '))?.[1];
  if (signalled !== undefined) return [signalled];
  // An option may select another manager or host, or only queue the job.
  const hasOption = words.some((word) => /^-(?!q$|-quiet$|-$)/.test(word));
  return hasOption || words.includes('stop')
    ? []
    : servicesOf(words, [...INTERRUPTIONS, ...RELOADS]);
}

/** It refreshes what the service or package manager knows, which later rules need. */
export function isPreparation(words: readonly string[]): boolean {
  return words.includes('daemon-reload') || PACKAGE_MANAGERS.test(words[0] ?? '');
}

/**
 * Recognises `systemctl restart ssh cron`, `service ssh restart`, `rc-service ssh restart` and
 * `/etc/init.d/ssh restart`.
 */
function servicesOf(words: readonly string[], verbs: readonly string[]): readonly string[] {
  const [program = '', ...given] = words.filter((word) => !word.startsWith('-'));
  const [first = '', second = ''] = given;
  const name = program.split('/').at(-1) ?? '';
  if (name === 'systemctl') {
    return verbs.includes(first) ? given.slice(1).map(nameOf) : [];
  }
  if (name === 'service' || name === 'rc-service') {
    return verbs.includes(second) ? [first] : [];
  }
  return program.startsWith('/etc/init.d/') && verbs.includes(first) ? [name] : [];
}

function nameOf(unit: string): string {
  return unit.replace(/\.service$/, '');
}
