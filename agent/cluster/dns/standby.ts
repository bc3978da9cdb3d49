import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import dns from 'dns-packet';
import type { Clock } from '@/common/base/clock';
import type { CatalogFile } from './catalog-file';
import type { DnsResponder } from './dns-responder';

const POLL_MS = 500;
/** An agent is busiest just after it has opened its port. */
const STABLE_MS = 5_000;
const IDLE_MS_MAX = 300_000;

export interface StandbyDeps {
  readonly clock: Clock;
  readonly file: Pick<CatalogFile, 'confirmedMs' | 'read'>;
  readonly responder: DnsResponder;
  isAgentResponding(): Promise<boolean>;
  /**
   * Makes the resolver query the agent again.
   * @returns whether that succeeded
   */
  returnToAgent(): Promise<boolean>;
}

/**
 * Keeps a responder on the agent's last catalog, until the agent is back or nothing queries it.
 * The catalog is loaded before this returns its promise.
 */
export async function runStandby(deps: StandbyDeps): Promise<void> {
  const { clock, file, responder } = deps;
  let loadedMs: number | undefined;
  let [queriedMs, failedMs] = [clock.nowMs(), clock.nowMs()];
  let hasReturned = false;
  while (clock.nowMs() - queriedMs < IDLE_MS_MAX) {
    const { queries } = responder.counters;
    const confirmedMs = file.confirmedMs();
    if (confirmedMs !== loadedMs) responder.setCatalog(file.read());
    loadedMs = confirmedMs;
    await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
    if (!(await deps.isAgentResponding())) failedMs = clock.nowMs();
    const isQueried = responder.counters.queries > queries;
    if (isQueried) queriedMs = clock.nowMs();
    const isStable = clock.nowMs() - failedMs >= STABLE_MS;
    if (isStable && hasReturned && !isQueried) return;
    hasReturned = isStable && (await deps.returnToAgent());
  }
}

/** Whether a DNS server responds promptly, with any result. */
export function isResponding(address: string, port: number, clock: Clock): Promise<boolean> {
  const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
  const query = dns.encode({ type: 'query', questions: [{ type: 'SOA', name: '.' }] });
  return new Promise((resolve) => {
    const finish = (hasResponded: boolean): void => {
      cancel();
      socket.close(() => resolve(hasResponded));
    };
    const cancel = clock.after(POLL_MS, () => finish(false));
    socket.on('error', () => undefined).once('message', () => finish(true));
    socket.send(query, port, address);
  });
}
