import { defineCollector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge, group, optional } from '@/agent/collectors/shape';
import { fullName } from '../full-name';
import { readDistribution } from '../os-release';
import { parseDefaultInterface, pickAddresses } from '../own-addresses';
import { countProcessors, type Processors, readProcessors } from '../processors';

const LINUX = group({
  distribution: fact('Distribution ID, such as debian or rhel.'),
  version: optional(fact('Distribution version, such as 12 or 22.04.')),
  id: optional(fact('Distribution code name, such as bookworm.')),
  major_version: optional(fact<number>('Major version.')),
  minor_version: optional(fact<number>('Minor version.')),
  pretty_name: optional(fact('Distribution display name.')),
});

/** Sources: `/etc/os-release`, `/proc/cpuinfo`, `/proc/uptime`, uname(2) and the addresses. */
export default defineCollector({
  name: 'system',
  summary: 'Host names, operating system, kernel, CPUs, addresses and uptime.',
  intervalMs: 60_000,
  shape: {
    hostname: fact('Host name.'),
    fqdn: fact('Fully qualified domain name, if listed in /etc/hosts.'),
    os: group({
      name: fact('Family of the operating system, such as linux or windows.'),
      platform: fact('Platform identifier, such as linux or win32.'),
      linux: optional(LINUX),
    }),
    kernel: fact('Release of the kernel.'),
    architecture: fact('CPU architecture (uname -m).'),
    cpu_count: optional(gauge('count', 'Online logical CPUs.')),
    cpu_model_name: fact('CPU model.'),
    cpu_mhz: optional(fact<number>('Nominal CPU frequency, or the first one measured.')),
    user: fact('User that runs the agent.'),
    uid: fact<number>('UID of the agent user.'),
    gid: fact<number>('Primary GID of the agent user.'),
    public_ip: optional(fact('Public IP address of the host.')),
    local_ip: optional(fact('Local IP address of the host.')),
    boot_id: optional(fact('Boot ID. Changes on every boot.')),
    uptime_seconds: optional(gauge('seconds', 'Uptime.')),
  },
  async collect({ host }) {
    const { model, mhz } = await processorsOf(host);
    const linux = host.platform === 'linux' ? readDistribution(host) : undefined;
    const route = host.tryText('/proc/net/route') ?? '';
    const { publicIp, localIp } = pickAddresses(host.addresses(), parseDefaultInterface(route));
    return {
      kind: 'data',
      data: {
        hostname: host.hostname,
        fqdn: fullName(host.hostname, host.tryText('/etc/hosts') ?? ''),
        os: { name: osName(host.platform), platform: host.platform, linux },
        kernel: host.release,
        architecture: host.arch,
        cpu_count: host.portable?.cpuCount?.() ?? countProcessors(host),
        cpu_model_name: model,
        cpu_mhz: mhz,
        user: host.user.name,
        uid: host.user.uid,
        gid: host.user.gid,
        public_ip: publicIp,
        local_ip: localIp,
        boot_id: host.tryText('/proc/sys/kernel/random/boot_id')?.trim(),
        uptime_seconds: host.portable?.uptimeSeconds?.() ?? uptimeOf(host),
      },
    };
  },
});

/** Cached per host, because CPU details are constant and expensive to read. */
const known = new WeakMap<Host, Promise<Processors>>();

function processorsOf(host: Host): Promise<Processors> {
  const asked = known.get(host);
  if (asked !== undefined) return asked;
  const processors = askProcessors(host);
  known.set(host, processors);
  processors.catch(() => known.delete(host));
  return processors;
}

async function askProcessors(host: Host): Promise<Processors> {
  if (host.portable !== undefined) return { model: await host.portable.cpuModel() };
  return readProcessors(host);
}

function osName(platform: NodeJS.Platform): string {
  return platform === 'win32' ? 'windows' : platform;
}

function uptimeOf(host: Host): number | undefined {
  const text = host.tryText('/proc/uptime');
  return text === undefined ? undefined : parseUptime(text);
}

/**
 * @param text such as `5041.07 9862.44`, see proc_uptime(5).
 * @throws {Error} when the first field is not a number.
 */
export function parseUptime(text: string): number {
  const [field = ''] = text.split(' ', 1);
  const seconds = field.trim() === '' ? Number.NaN : Number(field);
  if (Number.isFinite(seconds)) return seconds;
  throw new Error(`/proc/uptime: expected two numbers of seconds, found ${JSON.stringify(text)}`);
}
