import type { Host } from '@/agent/collectors/host';
import { exchange } from '@/agent/collectors/network/exchange';
import type { ServiceAddress } from '@/agent/collectors/network/service-address';
import { listeningAddresses } from '@/agent/collectors/service/bound-address';
import { isLoopbackEndpoint } from '@/common/fleet/service-members';
import type { Info } from './protocol/info';
import { commandText } from './protocol/resp';

export const PROTECTED =
  'protected mode refuses clients on other addresses; set a password, or "protected-mode no"';

const RECHECK_MS = 60_000;
const known = new WeakMap<Host, { run: unknown; atMs: number; isProtected: boolean }>();

/**
 * Whether a server without a password listens on the network but refuses its clients. Before
 * version 7, `bind` turned protected mode off.
 */
export async function isProtected(
  host: Host,
  to: ServiceAddress,
  info: Info,
  signal: AbortSignal,
): Promise<boolean> {
  if (!(Number.parseInt(info.get('redis_version') ?? '', 10) >= 7)) return false;
  const [last, run, atMs] = [known.get(host), info.get('run_id'), host.nowMs()];
  if (last !== undefined && last.run === run && atMs - last.atMs < RECHECK_MS)
    return last.isProtected;
  const addresses = await listeningAddresses(host, to);
  const isOpen = addresses.some((address) => !isLoopbackEndpoint({ address }));
  const found = isOpen && (await isSettingOn(to, signal).catch(() => undefined));
  // The server has responded to INFO, so a failure here must not report it as down.
  if (found === undefined) return last?.run === run && last?.isProtected === true;
  known.set(host, { run, atMs, isProtected: found });
  return found;
}

/** False if CONFIG is renamed or denied. */
async function isSettingOn(to: ServiceAddress, signal: AbortSignal): Promise<boolean> {
  const request = commandText('CONFIG', 'GET', 'protected-mode');
  const isWhole = (answer: Buffer): boolean =>
    /(?:^-.*|^\*0|\n(?:yes|no))\r\n$/.test(String(answer));
  return /\nyes\r\n$/.test(String(await exchange({ to, request, isWhole, signal })));
}
