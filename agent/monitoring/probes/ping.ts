import type { Host } from '@/agent/collectors/host';
import { isSandboxDenial } from '@/agent/platform/plugin-sandbox';
import type { Probe, ProbeResult } from '@/common/monitoring/probe';

/** Errors that concern the target. Any other error means that this host cannot ping. */
const TARGET_ERROR = /unreachable|not known|resolution|bad address|no address|unknown host/i;
const UPDATE_UNIT = 'Run "opsbro agent service-install" on the host to update its sandbox.';

/** Sends ICMP echo requests with the system's `ping`, because Node.js has no raw sockets. */
export async function ping(
  { host: target, timeoutMs }: Extract<Probe, { type: 'ping' }>,
  host: Pick<Host, 'run' | 'platform'>,
): Promise<ProbeResult> {
  const failed = (state: 'critical' | 'unknown', output: string) => ({
    state,
    output: state === 'unknown' && isSandboxDenial(output) ? `${output}. ${UPDATE_UNIT}` : output,
    latencyMs: null,
  });
  if (host.platform !== 'linux') return failed('unknown', 'ping monitors require a Linux node');
  const seconds = Math.ceil(timeoutMs / 1_000);
  // With a deadline, iputils resends every second until the first reply.
  const words = ['ping', '-n', '-c', '1', '-W', String(seconds), '-w', String(seconds), target];
  const limitMs = (seconds + 2) * 1_000;
  const exit = await host.run(words, { timeoutMs: limitMs, signal: AbortSignal.timeout(limitMs) });
  if (exit.is === 'failed') return failed('unknown', `cannot run ping: ${exit.reason}`);
  if (exit.code === 0) {
    const time = /[=<]([\d.]+) ms/.exec(exit.stdout)?.[1];
    return {
      state: 'ok',
      output: 'reply received',
      latencyMs: time === undefined ? null : Number(time),
    };
  }
  const error = exit.stderr.trim();
  if (error === '') return failed('critical', `no reply from ${target}`);
  return failed(TARGET_ERROR.test(error) ? 'critical' : 'unknown', error);
}
