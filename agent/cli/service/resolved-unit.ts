import type { ModuleConfig } from '@/agent/config/module-settings';
import { socketAddressText } from '@/agent/config/socket-address';
import { AppError } from '@/common/base/errors';

/** The name of the unit and of its network interface. */
export const RESOLVED_LINK = 'opsbro-dns';
/**
 * systemd-resolved ignores an interface without an address of more than link scope. With site
 * scope, the kernel does not choose it as the source of ordinary traffic.
 */
const LINK_ADDRESS = '169.254.67.66/32 scope site';
export const STANDBY_NAME = 'opsbro-dns-standby';
/** The second server, which systemd-resolved uses once the agent fails to answer. */
export const STANDBY_SERVER = '127.0.67.66:6765';
export const RESOLVED_HEADER =
  '# Written by "opsbro agent dns-connect". Remove it with "opsbro agent dns-disconnect".';

export type DnsEndpoint = Pick<ModuleConfig['dns'], 'address' | 'port' | 'domain'>;

/**
 * A unit that routes one domain to the agent through a dummy interface; see "Protocols and Routing"
 * in systemd-resolved.service(8). A global `DNS=` would join the host's other global servers, which
 * are treated as interchangeable, and would receive queries for every domain.
 * @throws {AppError} INVALID if the agent does not listen on loopback
 */
export function resolvedUnit({ address, port, domain }: DnsEndpoint): string {
  const server = socketAddressText(loopbackOf(address), port);
  return `${RESOLVED_HEADER}
[Unit]
Description=Route .${domain} from systemd-resolved to the OpsBro agent
Wants=${STANDBY_NAME}.socket nss-lookup.target
Before=nss-lookup.target
After=systemd-resolved.service ${STANDBY_NAME}.socket
PartOf=systemd-resolved.service

[Service]
Type=oneshot
RemainAfterExit=yes
# A bridge without ports is equivalent where the kernel has no dummy driver.
ExecStart=sh -c 'ip link add ${RESOLVED_LINK} type dummy 2>/dev/null || ip link add ${RESOLVED_LINK} type bridge'
ExecStart=ip address add ${LINK_ADDRESS} dev ${RESOLVED_LINK}
ExecStart=ip link set ${RESOLVED_LINK} arp off up
ExecStart=resolvectl default-route ${RESOLVED_LINK} no
ExecStart=resolvectl llmnr ${RESOLVED_LINK} no
ExecStart=resolvectl mdns ${RESOLVED_LINK} no
ExecStart=resolvectl dnssec ${RESOLVED_LINK} no
ExecStart=resolvectl dnsovertls ${RESOLVED_LINK} no
ExecStart=resolvectl domain ${RESOLVED_LINK} ~${domain}
# The server comes last, so that it never receives queries for other domains.
ExecStart=resolvectl dns ${RESOLVED_LINK} ${server} ${STANDBY_SERVER}
ExecStopPost=-ip link delete ${RESOLVED_LINK}

[Install]
WantedBy=systemd-resolved.service
`;
}

/** systemd-resolved reaches any other address through the interface itself, which leads nowhere. */
function loopbackOf(address: string): string {
  if (address === '0.0.0.0') return '127.0.0.1';
  if (address === '::' || address === '::1') return '::1';
  if (address.startsWith('127.')) return address;
  throw new AppError(
    'INVALID',
    `systemd-resolved cannot use the agent's DNS on ${address}. Set dns.address to 127.0.0.1 or 0.0.0.0 and restart the agent.`,
  );
}
