import type { Host } from '../host';

/**
 * Packets that the kernel dropped since the port was opened, because the agent read too slowly;
 * `undefined` if unavailable. Source: the last column of `/proc/net/udp`.
 */
export function lostPackets(host: Pick<Host, 'tryText'>, port: number): number | undefined {
  const texts = [host.tryText('/proc/net/udp'), host.tryText('/proc/net/udp6')];
  const end = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const drops = texts.flatMap((text = '') =>
    text.split('\n').flatMap((line) => {
      const columns = line.trim().split(/\s+/);
      return columns[1]?.endsWith(end) ? [Number(columns.at(-1))] : [];
    }),
  );
  return drops.length === 0 ? undefined : drops.reduce((sum, each) => sum + each, 0);
}
