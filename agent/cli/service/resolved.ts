import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { socketAddressText } from '@/agent/config/socket-address';
import { AppError, messageOf } from '@/common/base/errors';
import { type Machine, runOrThrow } from '@/common/node/machine';
import { placeFile, removeFile } from '@/common/node/place-file';
import { systemdService } from '@/common/node/systemd-service';
import {
  type DnsEndpoint,
  RESOLVED_LINK,
  resolvedUnit,
  STANDBY_NAME,
  STANDBY_SERVER,
} from './resolved-unit';
import { SERVICE_NAME } from './service-definition';
import { STANDBY_SOCKET, standbyService } from './standby-units';

const SOCKET_FILE = `/etc/systemd/system/${STANDBY_NAME}.socket`;
const STANDBY_FILE = `/etc/systemd/system/${STANDBY_NAME}.service`;

/** Older versions send queries for a loopback server through its interface, where they are lost. */
const VERSION_MIN = 252;
const VERSION_WAIT_MS_MAX = 1_000;
/** Each lasts a second at most. The standby needs several to start on a busy host. */
const PROBE_ATTEMPTS = 10;
const PROBE_PAUSE_MS = 250;
/** The exit code of timeout(1). */
const TIMED_OUT = 124;

type DnsServer = Pick<DnsEndpoint, 'address' | 'port'>;

/**
 * Routes the agent's domain from systemd-resolved to the agent, now and at boot. Idempotent.
 * @param probeName a name that the agent resolves; if systemd-resolved then does not, this is undone
 * @param warn receives problems that do not keep names from resolving
 * @returns the unit file
 * @throws {AppError} CONFLICT if other names could stop resolving; INVALID if it does not work
 */
export async function connectResolved(
  machine: Machine,
  dns: DnsEndpoint,
  probeName: string,
  warn: (warning: string) => void,
): Promise<string> {
  const service = systemdService(machine, RESOLVED_LINK);
  const unit = resolvedUnit(dns);
  const succeeds = async (program: string, ...words: string[]): Promise<boolean> =>
    (await machine.run(program, words)).code === 0;
  if (!(await succeeds('systemctl', 'is-active', '--quiet', 'systemd-resolved.service'))) {
    throw new AppError(
      'CONFLICT',
      `systemd-resolved is not running on this host. Configure its resolver to forward .${dns.domain} to port ${dns.port} instead.`,
    );
  }
  const standby = standbyFiles(machine);
  const isCurrent =
    [...standby, [service.file, unit] as const].every(
      ([file, text]) => readUnit(machine, file) === text,
    ) && (await succeeds('systemctl', 'start', `${STANDBY_NAME}.socket`));
  if (isCurrent && (await succeeds('resolvectl', 'query', probeName))) return service.file;
  // A host that relies on the names keeps them, even if its lookups are slow.
  const wasConnected = connectedServer(machine) !== undefined;
  await disconnectResolved(machine);
  await refuseDisruption(machine, dns.domain);
  try {
    for (const [file, text] of standby) placeFile(machine.path(file), text, 0o644);
    await service.install(unit);
    await runOrThrow(machine, 'systemctl', 'start', `${STANDBY_NAME}.socket`);
    const warnings = wasConnected ? [] : await probeServers(machine, dns.domain);
    await runOrThrow(machine, 'resolvectl', 'query', probeName);
    for (const warning of warnings) warn(warning);
  } catch (error) {
    await disconnectResolved(machine);
    throw new AppError(
      'INVALID',
      `Failed to connect systemd-resolved, and rolled back: ${messageOf(error).replace(/\.$/, '')}. This needs systemd ${VERSION_MIN} or later, "ip" and permission to create an interface; see "journalctl -u '${RESOLVED_LINK}*'".`,
    );
  }
  return service.file;
}

/**
 * Never fails, and waits a second at most, because the agent calls it as it starts.
 * @returns a warning if the host is connected through a version whose lookups may stall
 */
export async function resolvedWarning(machine: Machine): Promise<string | undefined> {
  const wait = new AbortController();
  const version = await Promise.race([
    connectedVersion(machine).catch(() => undefined),
    sleep(VERSION_WAIT_MS_MAX, undefined, { ref: false, signal: wait.signal }),
  ]);
  wait.abort();
  if (version === undefined || Number(version) >= VERSION_MIN) return undefined;
  return `With systemd-resolved ${version}, lookups of the agent's names may stall after a boot and fail while the agent restarts. Upgrade to systemd ${VERSION_MIN} or later, or run "opsbro agent dns-disconnect" and forward the domain with another resolver.`;
}

async function connectedVersion(machine: Machine): Promise<string | undefined> {
  if (connectedServer(machine) === undefined) return undefined;
  const { output } = await machine.run('resolvectl', ['--version']);
  return /^systemd (\d+)/.exec(output)?.[1];
}

/** @returns the deleted files; empty if it was not connected */
export async function disconnectResolved(machine: Machine): Promise<readonly string[]> {
  const removed = await systemdService(machine, RESOLVED_LINK).remove();
  const standby = [SOCKET_FILE, STANDBY_FILE].filter((file) => existsSync(machine.path(file)));
  if (standby.length === 0) return removed;
  const units = standby.map((file) => basename(file));
  await machine.run('systemctl', ['stop', ...units]);
  for (const file of standby) removeFile(machine.path(file));
  await runOrThrow(machine, 'systemctl', 'daemon-reload');
  await machine.run('systemctl', ['reset-failed', ...units]);
  return [...removed, ...standby];
}

/** Call before the agent's unit is replaced, which may change its program or data directory. */
export function updateStandby(machine: Machine, agentUnit: string): void {
  const path = machine.path(STANDBY_FILE);
  if (existsSync(path)) placeFile(path, standbyService(agentUnit), 0o644);
}

/** Where systemd-resolved queries the agent; undefined if it is not connected. */
export function connectedServer(machine: Machine): DnsServer | undefined {
  const unit = readUnit(machine, systemdService(machine, RESOLVED_LINK).file);
  const [, address, port] = /^ExecStart=resolvectl dns \S+ \[?(\S+?)\]?:(\d+) /m.exec(unit) ?? [];
  return address === undefined ? undefined : { address, port: Number(port) };
}

/**
 * systemd-resolved keeps a server until it fails or is removed. With a name, the standby counts as
 * another server, so this removes the one in use without ever leaving the agent as the only one.
 */
export async function returnToAgent(machine: Machine, server: DnsServer): Promise<boolean> {
  const agent = socketAddressText(server.address, server.port);
  for (const standby of [`${STANDBY_SERVER}#standby`, STANDBY_SERVER]) {
    const { code } = await machine.run('resolvectl', ['dns', RESOLVED_LINK, agent, standby]);
    if (code !== 0) return false;
  }
  return true;
}

/**
 * Queries the agent and the standby through systemd-resolved, each as the only server.
 * @returns a warning for each that does not answer promptly
 * @throws {AppError} INVALID if queries to the agent fail, and the version may be the cause
 */
async function probeServers(machine: Machine, domain: string): Promise<string[]> {
  const agent = connectedServer(machine) as DnsServer;
  const servers = { agent: socketAddressText(agent.address, agent.port), standby: STANDBY_SERVER };
  const warnings: string[] = [];
  for (const [name, server] of Object.entries(servers)) {
    await runOrThrow(machine, 'resolvectl', 'dns', RESOLVED_LINK, server);
    const problem = await probeProblem(machine, domain);
    if (problem === undefined) continue;
    const failure = `query to the ${name} on ${server} ${problem}`;
    if (name === 'standby')
      warnings.push(
        `A ${failure}. Names may not resolve while the agent is down; see "journalctl -u ${STANDBY_NAME}".`,
      );
    else if (Number(await connectedVersion(machine)) >= VERSION_MIN)
      warnings.push(`A ${failure}. Lookups may be slow; check the host's load.`);
    else throw new AppError('INVALID', `its ${failure}`);
  }
  if (!(await returnToAgent(machine, agent)))
    throw new AppError('INVALID', `"resolvectl dns ${RESOLVED_LINK}" failed`);
  return warnings;
}

/** Without a time limit, a lookup whose datagrams are lost succeeds over TCP in the end. */
async function probeProblem(machine: Machine, domain: string): Promise<string | undefined> {
  const words = ['1', 'resolvectl', 'query', '--type=SOA', domain];
  for (let attempt = 1; ; attempt++) {
    const { code, output } = await machine.run('timeout', words);
    if (code === 0) return undefined;
    if (attempt === PROBE_ATTEMPTS)
      return code === TIMED_OUT ? 'got no answer within a second' : `failed: ${output}`;
    if (code !== TIMED_OUT) await sleep(PROBE_PAUSE_MS);
  }
}

function standbyFiles(machine: Machine): ReadonlyMap<string, string> {
  const agentUnit = readUnit(machine, systemdService(machine, SERVICE_NAME).file);
  return new Map([
    [SOCKET_FILE, STANDBY_SOCKET],
    [STANDBY_FILE, standbyService(agentUnit)],
  ]);
}

function readUnit(machine: Machine, file: string): string {
  const path = machine.path(file);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

async function refuseDisruption(machine: Machine, domain: string): Promise<void> {
  // Some versions use FallbackDNS only while no interface has a server.
  if ((await readSetting(machine, 'dns')).length === 0 && (await mayHaveFallback(machine))) {
    throw new AppError(
      'CONFLICT',
      'systemd-resolved has no DNS server of its own, and adding the agent would disable its fallback servers. Set DNS= in /etc/systemd/resolved.conf first.',
    );
  }
  const domains = (await readSetting(machine, 'domain')).map((each) => each.replace(/^~/, ''));
  const isRouted = domains.some((each) => `.${each}`.endsWith(`.${domain}`));
  if (isRouted || (await machine.run('resolvectl', ['query', '--type=SOA', domain])).code === 0) {
    throw new AppError(
      'CONFLICT',
      `This host already resolves names under .${domain} through another server or setting; see "resolvectl status". Remove that setting, or choose another dns.domain.`,
    );
  }
}

/** Debian's build has no fallback servers. */
async function mayHaveFallback(machine: Machine): Promise<boolean> {
  const name = 'org.freedesktop.resolve1';
  const property = [name, '/org/freedesktop/resolve1', `${name}.Manager`, 'FallbackDNS'];
  const { output } = await machine.run('busctl', ['get-property', ...property]);
  return !/^a\(\w+\) 0$/.test(output.trim());
}

/** The global and per-interface values, from lines such as `Link 2 (eth0): 192.0.2.1`. */
async function readSetting(machine: Machine, setting: 'dns' | 'domain'): Promise<string[]> {
  const { code, output } = await machine.run('resolvectl', [setting]);
  if (code !== 0)
    throw new AppError(
      'INVALID',
      `"resolvectl ${setting}" failed: ${output}. Try "systemctl restart systemd-resolved" first.`,
    );
  // Long output is cut at its start, so anything before the first label is ignored.
  const [, ...values] = output.toLowerCase().split(/^(?:global|link \d+ \(.*?\)|delegate \S+):/m);
  return values.flatMap((each) => each.match(/\S+/g) ?? []);
}
