import type { FileReader } from '../../files/file-reader';
import { sysctlPath } from './sysctl-config';

const ALL_INTERFACES = /^(net\/ipv[46]\/conf)\/all\/(\w+)$/;

/** How IPv4 combines `all` with an interface's value; see include/linux/inetdevice.h. */
const BOTH = ['accept_source_route', 'bootp_relay'];
const EITHER = [
  'accept_local',
  'arp_filter',
  'log_martians',
  'promote_secondaries',
  'proxy_arp',
  'route_localnet',
  'secure_redirects',
  'send_redirects',
  'shared_media',
  'src_valid_mark',
];
const MAXIMUM = ['arp_announce', 'arp_ignore', 'arp_notify', 'rp_filter'];

/** A kernel parameter with its running value. */
export interface RunningSetting {
  readonly key: string;
  readonly found: string;
}

export function isAllInterfacesKey(key: string): boolean {
  return ALL_INTERFACES.test(sysctlPath(key));
}

/** The key of the same parameter for one interface, `default` or `*`. */
export function interfaceKey(key: string, name: string): string {
  const [, family, , , parameter] = sysctlPath(key).split('/');
  return `net.${family}.conf.${name.replaceAll('.', '/')}.${parameter}`;
}

/** The interfaces whose own value would keep `all = value` from taking effect. */
export async function overridingInterfaces(
  key: string,
  value: string,
  files: FileReader,
): Promise<RunningSetting[]> {
  const [, directory = '', parameter = ''] = ALL_INTERFACES.exec(sysctlPath(key)) ?? [];
  const combine = directory.includes('ipv4') ? ipv4Value : ipv6Value;
  // No router is reached through the loopback interface.
  const skipped = ['all', 'default', ...(parameter.endsWith('_redirects') ? ['lo'] : [])];
  const settings: RunningSetting[] = [];
  for (const name of (await files.names(`/proc/sys/${directory}`)).toSorted()) {
    if (skipped.includes(name)) continue;
    const read = async (file: string): Promise<string | undefined> =>
      (await files.text(`/proc/sys/${directory}/${name}/${file}`))?.trim();
    const found = (await read(parameter)) ?? value;
    if (found === value) continue;
    const forwards = parameter === 'accept_redirects' && Number(await read('forwarding')) > 0;
    if (combine(parameter, Number(value), Number(found), forwards) !== Number(value))
      settings.push({ key: interfaceKey(key, name), found });
  }
  return settings;
}

function ipv4Value(parameter: string, all: number, own: number, forwards: boolean): number {
  if (parameter === 'accept_redirects') return forwards ? own && all : all || own;
  if (BOTH.includes(parameter)) return own && all;
  if (EITHER.includes(parameter)) return all || own;
  return MAXIMUM.includes(parameter) ? Math.max(all, own) : own;
}

/** For most parameters, IPv6 reads only the interface's value. */
function ipv6Value(parameter: string, all: number, own: number, forwards: boolean): number {
  if (parameter === 'accept_redirects' && forwards) return 0;
  return parameter === 'accept_source_route' ? Math.min(all, own) : own;
}
