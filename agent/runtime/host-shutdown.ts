import type { Host } from '@/agent/collectors/host';

const TIMEOUT_MS = 1_000;

/** Whether systemd is stopping the whole host, which sends the same signal as stopping the agent. */
export async function isHostShuttingDown(host: Pick<Host, 'exists' | 'run'>): Promise<boolean> {
  if (!host.exists('/run/systemd/system')) return false;
  const exit = await host.run(['systemctl', 'is-system-running'], {
    timeoutMs: TIMEOUT_MS,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return 'stdout' in exit && exit.stdout.trim() === 'stopping';
}
