import { readFileSync } from 'node:fs';
import { AppError, messageOf } from '@/common/base/errors';
import { type Machine, runOrThrow } from '@/common/node/machine';
import { systemdService } from '@/common/node/systemd-service';
import { type DnsEndpoint, RESOLVED_LINK, resolvedUnit } from './resolved-unit';

/**
 * Routes the agent's domain from systemd-resolved to the agent, now and at boot. Idempotent.
 * @param probeName a name that the agent resolves; if systemd-resolved then does not, this is undone
 * @returns the unit file
 * @throws {AppError} CONFLICT if other names could stop resolving; INVALID if it does not work
 */
export async function connectResolved(
  machine: Machine,
  dns: DnsEndpoint,
  probeName: string,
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
  const isCurrent =
    service.isInstalled() && readFileSync(machine.path(service.file), 'utf8') === unit;
  if (isCurrent && (await succeeds('resolvectl', 'query', probeName))) return service.file;
  await service.remove();
  await refuseDisruption(machine, dns.domain);
  try {
    await service.install(unit);
    await runOrThrow(machine, 'resolvectl', 'query', probeName);
  } catch (error) {
    await service.remove();
    throw new AppError(
      'INVALID',
      `Failed to connect systemd-resolved, and rolled back: ${messageOf(error)}. This needs systemd 246 or later, "ip" and permission to create an interface; see "journalctl -u ${RESOLVED_LINK}".`,
    );
  }
  return service.file;
}

/** @returns the deleted files; empty if it was not connected */
export function disconnectResolved(machine: Machine): Promise<readonly string[]> {
  return systemdService(machine, RESOLVED_LINK).remove();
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
  if (code !== 0) throw new AppError('INVALID', `"resolvectl ${setting}" failed: ${output}`);
  // Long output is cut at its start, so anything before the first label is ignored.
  const [, ...values] = output.toLowerCase().split(/^(?:global|link \d+ \(.*?\)|delegate \S+):/m);
  return values.flatMap((each) => each.match(/\S+/g) ?? []);
}
