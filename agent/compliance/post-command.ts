import type { CommandChange } from './change';

const COMMAND_MS = 60_000;
const INTERRUPTIONS = ['restart', 'try-restart', 'condrestart', 'stop'];

/** A command that runs after a change. One that restarts services counts as their interruption. */
export function postCommand(words: readonly string[]): CommandChange {
  const command = { is: 'command', words, timeoutMs: COMMAND_MS } as const;
  const [first, ...others] = interruptedServices(words).map((name) => `service ${name}`);
  if (first === undefined) return { ...command, object: words.join(' ') };
  const alsoStops = others.length > 0 && { alsoStops: others };
  return { ...command, object: first, interrupts: true, ...alsoStops };
}

/**
 * Recognises `systemctl restart ssh cron`, `service ssh restart`, `rc-service ssh restart` and
 * `/etc/init.d/ssh restart`.
 */
function interruptedServices(words: readonly string[]): readonly string[] {
  const [program = '', ...given] = words.filter((word) => !word.startsWith('-'));
  const [first = '', second = ''] = given;
  const name = program.split('/').at(-1) ?? '';
  if (name === 'systemctl') {
    return INTERRUPTIONS.includes(first) ? given.slice(1).map(nameOf) : [];
  }
  if (name === 'service' || name === 'rc-service') {
    return INTERRUPTIONS.includes(second) ? [first] : [];
  }
  return program.startsWith('/etc/init.d/') && INTERRUPTIONS.includes(first) ? [name] : [];
}

function nameOf(unit: string): string {
  return unit.replace(/\.service$/, '');
}
