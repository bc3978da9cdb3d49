import type { ProgramEnd } from './update-plan';

/** A program that uses a replaced file, as the collector `stale_programs` reports it. */
export interface ScannedProgram {
  readonly name: string;
  readonly fix: 'restart' | 'reboot' | 'manual';
}

export interface RestartDeps {
  run(words: readonly string[], isShown: boolean): Promise<ProgramEnd>;
  sleep(ms: number): Promise<void>;
  /** Never rejects: what cannot be inspected is an entry too. */
  stalePrograms(): Promise<readonly ScannedProgram[]>;
}

export interface Restarts {
  readonly restarted: readonly string[];
  readonly error?: string;
}

/** systemd reports most services as started before they have loaded their libraries. */
const SETTLE_MS = 2_000;
/** systemd starts the others. OpsBro comes last, so that it observes their restarts. */
const ORDER = ['systemd', '', 'opsbro-server.service', 'opsbro-agent.service'];

/** Restarts stale services. It stops at the first failure, whose cause may affect the others too. */
export async function restartServices(deps: RestartDeps): Promise<Restarts> {
  const rankOf = (name: string) => ORDER.indexOf(ORDER.includes(name) ? name : '');
  const names = (await deps.stalePrograms())
    .flatMap(({ name, fix }) => (fix === 'restart' ? name : []))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const restarted: string[] = [];
  for (const name of names) {
    const problem = await restart(name, deps);
    if (problem !== undefined) {
      const fix = `See "journalctl -u ${name === 'systemd' ? 'init.scope' : name}" on the host.`;
      return { restarted, error: `${name} failed to restart: ${problem}. ${fix}` };
    }
    restarted.push(name);
  }
  return { restarted };
}

async function restart(name: string, { run, sleep }: RestartDeps): Promise<string | undefined> {
  const words = name === 'systemd' ? ['daemon-reexec'] : ['try-restart', '--', name];
  const { isOk, output } = await run(['systemctl', ...words], true);
  if (!isOk) return output.trim().split('\n', 1)[0]?.replace(/\.$/, '') || 'systemctl failed';
  await sleep(SETTLE_MS);
  if (name === 'systemd') return undefined;
  // A manual start resets the count of automatic restarts.
  const state = await run(
    ['systemctl', 'show', '--property=ActiveState,NRestarts', '--', name],
    false,
  );
  const [, active = 'in an unknown state'] = /^ActiveState=(\w+)/m.exec(state.output) ?? [];
  if (/^NRestarts=[1-9]/m.test(state.output)) return 'it exited after starting';
  return ['active', 'reloading'].includes(active) ? undefined : `it is ${active}`;
}
