import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import { fieldOf, stanzasOf } from '@/agent/collectors/debian/stanza';
import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';

/** dpkg journals every step here, and merges the steps into its status file when it exits. */
export const JOURNAL = '/var/lib/dpkg/updates';
/** Triggers that were activated and that dpkg has not yet seen. */
const NEW_TRIGGERS = '/var/lib/dpkg/triggers/Unincorp';

/** The partial states of dpkg(1). Causes come before their effects on dependent packages. */
const STATES: ReadonlyMap<string, string> = new Map([
  ['reinstreq', 'must be reinstalled'],
  ['half-installed', 'is half-installed'],
  ['half-configured', 'is half-configured'],
  ['unpacked', 'is unpacked but not configured'],
  ['triggers-pending', 'has pending triggers'],
  ['triggers-awaited', 'awaits triggers'],
]);
const NAMED_MAX = 3;

/** Partial states by package name and architecture. */
type PartialStates = Map<string, { readonly name: string; readonly state: string }>;

const cache = perHost<{ mark?: string; states?: PartialStates }>(() => ({}));

/** What `dpkg --audit` or apt would report, and the fix. Empty if there is nothing. */
export async function unfinishedPackages(host: Host): Promise<string> {
  const steps = host.list(JOURNAL).filter((name) => /^\d+$/.test(name));
  const states = new Map(await recordedStates(host));
  for (const step of steps.toSorted()) note(states, host.tryText(`${JOURNAL}/${step}`) ?? '');
  const packages = [...STATES].flatMap(([state, text]) =>
    [...states.values()].filter((one) => one.state === state).map(({ name }) => ({ name, text })),
  );
  const named = packages.slice(0, NAMED_MAX).map(({ name, text }) => `package ${name} ${text}`);
  if (packages.length > NAMED_MAX) named.push(`${packages.length - NAMED_MAX} more are unfinished`);
  if (steps.length > 0) named.unshift('dpkg was interrupted');
  const trigger = host.tryText(NEW_TRIGGERS)?.split(' ', 1)[0];
  if (trigger && named.length === 0) named.push(`the dpkg trigger ${trigger} is pending`);
  if (named.length === 0) return '';
  const broken = [...states.values()].find(({ state }) => /reinstreq|half-installed/.test(state));
  const fix = broken ? `reinstall or remove ${broken.name}` : 'run dpkg --configure -a';
  return `${named.join(', ')}; ${fix}`;
}

async function recordedStates(host: Host): Promise<PartialStates> {
  const known = cache(host);
  const mark = `${host.modifiedMs(STATUS_FILE)} ${host.sizeBytes(STATUS_FILE)}`;
  if (known.states !== undefined && known.mark === mark) return known.states;
  const states: PartialStates = new Map();
  for await (const stanza of stanzasOf(host.stream(STATUS_FILE))) note(states, stanza);
  Object.assign(known, { mark, states });
  return states;
}

function note(states: PartialStates, stanza: string): void {
  const name = fieldOf(stanza, 'Package');
  if (name === undefined) return;
  const key = `${name}:${fieldOf(stanza, 'Architecture')}`;
  const state = fieldOf(stanza, 'Status')
    ?.split(' ')
    .find((word) => STATES.has(word));
  if (state === undefined) states.delete(key);
  else states.set(key, { name, state });
}
