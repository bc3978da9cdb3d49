import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { eventually, type Untyped } from '../processes';
import { type Files, ScratchHost } from './scratch-host';

export interface Scenario {
  readonly name: string;
  /** By path, starting with the pack's folder. */
  readonly pack: Files;
  /** Further files of the host. */
  readonly host?: Files;
  /** Its rule files are unrelated, so only the set of commands is compared. */
  readonly isCatalogue?: boolean;
}

/** What a pack did to a host. */
export interface Behaviour {
  /** Only the paths that changed. */
  readonly files: Files;
  readonly commands: readonly string[];
}

const QUIET_MS = 1_500;
const CATALOGUE_PARTS = 8;
/** The reasons, in any release, of a rule that only waits for members, its slot or the budget. */
const WAITING = /just started|waits for its turn|is queued|changes per minute|within a minute/;

/** Runs an agent on a new host until each rule and generator has a result. */
export async function runPack(installation: string, scenario: Scenario): Promise<Behaviour> {
  await using host = new ScratchHost();
  host.write(scenario.host ?? {});
  const before = host.files();
  const listsMembers = Object.values(scenario.pack).some((text) => text.includes('ok_nodes'));
  const flags = [
    ...['--groups', 'web,balancer,shop'],
    ...(listsMembers ? ['--gossip-listen', '127.0.0.1:6768'] : ['--gossip-enabled', 'false']),
  ];
  for (const files of deploymentsOf(scenario)) {
    for (const path of ['host/packs', 'host/data'])
      rmSync(host.at(path), { recursive: true, force: true });
    host.write(files, 'host/packs');
    await host.start(installation, flags);
    await eventually(() => expectSettled(host));
    await host.stop();
  }
  const after = host.files();
  const paths = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  const changed = paths.filter((path) => before[path] !== after[path]);
  const commands = host.commands();
  return {
    files: Object.fromEntries(changed.map((path) => [path, after[path] ?? 'removed'])),
    commands: scenario.isCatalogue
      ? [...new Set(commands)].sort()
      : withLateValidation(withoutRetries(commands)),
  };
}

/**
 * A catalogue is deployed in parts. Each fits the change budget, and neighbours that edit the same
 * file, which old agents do at the same time, are in different parts.
 */
function deploymentsOf({ pack, isCatalogue }: Scenario): Files[] {
  if (!isCatalogue) return [pack];
  const [manifest, ...rules] = Object.entries(pack);
  return Array.from({ length: CATALOGUE_PARTS }, (_, part) =>
    Object.fromEntries([manifest, ...rules.filter((_rule, at) => at % CATALOGUE_PARTS === part)]),
  );
}

/** @throws until every file has run and the host has been quiet for a moment */
async function expectSettled(host: ScratchHost): Promise<void> {
  const reports: Untyped[] = [
    ...(await host.get('/v1/compliance')),
    ...(await host.get('/v1/generators')),
  ];
  expect(reports, 'the loaded rule files and generators').not.toEqual([]);
  const rules = reports.flatMap((report) => (report.rules.length > 0 ? report.rules : [report]));
  expect(rules.filter(({ state, reason }) => state === 'pending' || WAITING.test(reason))).toEqual(
    [],
  );
  const snapshot = (): unknown => [host.files(), new Set(host.commands())];
  const earlier = snapshot();
  await sleep(QUIET_MS);
  expect(isDeepStrictEqual(snapshot(), earlier), 'the host is quiet').toBe(true);
}

/** How often a failing command is retried depends on the duration of the test. */
function withoutRetries(commands: readonly string[]): string[] {
  return commands.filter(
    (line, at) => !line.startsWith('standby') || commands.indexOf(line) === at,
  );
}

/**
 * HAProxy's generator waits for the members, so it usually runs after the pass that reloads nginx.
 * On a slow host they are known in time, and its validation precedes that unrelated reload.
 */
function withLateValidation(commands: readonly string[]): readonly string[] {
  const at = commands.findIndex(
    (line, index) =>
      line.startsWith('haproxy -c') && commands[index + 1]?.startsWith('systemctl reload nginx'),
  );
  return at < 0 ? commands : commands.toSpliced(at, 2, commands[at + 1], commands[at]);
}
