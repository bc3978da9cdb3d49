import { isIPv6 } from 'node:net';
import type { FileReader } from '../files/file-reader';
import type { MachineView } from './machine-view';
import { linesOf } from './text-finding';

/** A routing table entry. */
export interface Route {
  /** `10.0.0.0/8`, `::/0`. */
  readonly to: string;
  /** The gateway; `undefined` for a directly connected network. */
  readonly via: string | undefined;
  readonly device: string;
  /** The kernel uses the route with the lowest metric. */
  readonly metric: number;
}

const UP = 1;
const GATEWAY = 2;

/** The kernel's IPv4 and IPv6 routes. */
export async function readRoutes(files: FileReader): Promise<readonly Route[]> {
  const [old = '', young = ''] = [
    await files.text('/proc/1/net/route'),
    await files.text('/proc/1/net/ipv6_route'),
  ];
  const v4 = linesOf(old)
    .slice(1)
    .map((line) => line.trim().split(/\s+/));
  const v6 = linesOf(young).map((line) => line.trim().split(/\s+/));
  return [...v4.flatMap(routeOfV4), ...v6.flatMap(routeOfV6)];
}

/**
 * Omits the IPv6 routes of other tables, such as a VPN's, which /proc lists as well.
 * @param routes routes to one destination
 */
export async function inMainTable(
  routes: readonly Route[],
  { ask }: MachineView,
): Promise<readonly Route[]> {
  const to = routes[0]?.to;
  if (!to?.includes(':')) return routes;
  const exit = await ask(['ip', '-6', 'route', 'show', 'table', 'main', 'exact', to]);
  if (exit.is === 'failed' || exit.code !== 0) return routes;
  const lines = linesOf(exit.stdout);
  const field = (line: string, name: string) => new RegExp(`\\b${name} (\\S+)`).exec(line)?.[1];
  return routes.filter(({ via, device }) =>
    lines.some((line) => field(line, 'dev') === device && field(line, 'via') === via),
  );
}

/**
 * Columns: Iface Destination Gateway Flags RefCnt Use Metric Mask …. Addresses are in host byte
 * order.
 */
function routeOfV4([
  device = '',
  to = '',
  via = '',
  flags = '',
  ,
  ,
  metric = '',
  mask = '',
]: string[]): Route[] {
  const bits = Number.parseInt(flags, 16);
  if ((bits & UP) === 0) return [];
  const length = [...Number.parseInt(mask, 16).toString(2)].filter((bit) => bit === '1').length;
  const hasGateway = (bits & GATEWAY) !== 0;
  return [
    {
      device,
      metric: Number(metric),
      to: `${textOfV4(to)}/${length}`,
      via: hasGateway ? textOfV4(via) : undefined,
    },
  ];
}

/** Destination length source length next-hop metric references uses flags device. */
function routeOfV6(columns: string[]): Route[] {
  const [to = '', length = '', , , via = '', metric = '', , , flags = '', device = ''] = columns;
  const bits = Number.parseInt(flags, 16);
  if ((bits & UP) === 0 || device === 'lo') return [];
  const hasGateway = (bits & GATEWAY) !== 0;
  const target = `${textOfV6(to)}/${Number.parseInt(length, 16)}`;
  return [
    {
      device,
      metric: Number.parseInt(metric, 16),
      to: target,
      via: hasGateway ? textOfV6(via) : undefined,
    },
  ];
}

/** All supported hosts are little-endian. */
function textOfV4(digits: string): string {
  const bytes = digits.match(/../g) ?? [];
  return bytes
    .reverse()
    .map((byte) => Number.parseInt(byte, 16))
    .join('.');
}

function textOfV6(digits: string): string {
  return shortAddress((digits.match(/.{4}/g) ?? []).join(':'));
}

/** The canonical form for comparison: `fe80::1`. */
export function shortAddress(address: string): string {
  return isIPv6(address) ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address;
}
