import type { Host } from '@/agent/collectors/host';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { chainExpiry, type PeerChain } from '@/agent/collectors/probe/certificate-expiry';
import { probeDns } from '@/agent/collectors/probe/dns-probe';
import { probeHttp } from '@/agent/collectors/probe/http-probe';
import type { ProbeRun } from '@/agent/collectors/probe/run-probes';
import { probeTcp } from '@/agent/collectors/probe/tcp-probe';
import { DAY_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { Probe, ProbeResult } from '@/common/monitoring/probe';
import { parseStatuses } from '@/common/monitoring/probe-expectations';
import { ping } from './ping';

export type ProbeHost = Pick<Host, 'nowMs' | 'wallMs' | 'run' | 'platform'>;
type HttpProbe = Extract<Probe, { type: 'http' }>;

/** As in browsers. */
const REDIRECTS_MAX = 20;
const OUTPUT_LENGTH_MAX = 300;

/** Probes a monitor's target from this host. Never rejects. */
export async function runProbe(probe: Probe, host: ProbeHost): Promise<ProbeResult> {
  const signal = timeLimit(new AbortController().signal, probe.timeoutMs);
  const result = await dispatch(probe, host, { nowMs: () => host.nowMs(), signal }).catch(
    (error: unknown) => down(messageOf(error)),
  );
  return { ...result, output: result.output.slice(0, OUTPUT_LENGTH_MAX).replaceAll('\0', '') };
}

async function dispatch(probe: Probe, host: ProbeHost, run: ProbeRun): Promise<ProbeResult> {
  switch (probe.type) {
    case 'http':
      return checkHttp(probe, host, run);
    case 'tcp': {
      const startMs = run.nowMs();
      await probeTcp(probe, run);
      return { state: 'ok', output: 'connected', latencyMs: run.nowMs() - startMs };
    }
    case 'dns': {
      const query = { ...probe, type: probe.record, server: probe.server || undefined };
      const { problem, answers, latencyMs } = await probeDns(query, run);
      return problem === undefined
        ? { state: 'ok', output: answers.join(', '), latencyMs }
        : down(problem);
    }
    case 'ping':
      return ping(probe, host);
  }
}

async function checkHttp(probe: HttpProbe, host: ProbeHost, run: ProbeRun): Promise<ProbeResult> {
  const isExpected = parseStatuses(probe.statuses);
  if (isExpected === undefined) return unknown(`invalid status codes ${probe.statuses}`);
  const chains: [string, PeerChain][] = [];
  const {
    problem,
    status,
    totalMs = null,
  } = await probeHttp(
    {
      url: probe.url,
      method: 'GET',
      headers: {},
      body: undefined,
      proxy: undefined,
      ca: undefined,
      verify: probe.verify,
      isExpected,
      contains: probe.contains || undefined,
      follow: probe.follow ? REDIRECTS_MAX : 0,
      json: [],
      ...(probe.certificateDays > 0 && {
        onChain: (...hop: [string, PeerChain]) => chains.push(hop),
      }),
    },
    run,
  );
  if (problem !== undefined) return down(problem);
  const result = { state: 'ok', output: `HTTP ${status}`, latencyMs: totalMs } as const;
  const expiries = await Promise.all(
    chains.map(async ([site, chain]) => ({ site, ...(await chainExpiry(chain, host.wallMs())) })),
  );
  const [first] = expiries.sort((a, b) => a.atMs - b.atMs);
  if (first === undefined) return result;
  const kind = first.issuer === undefined ? 'certificate' : `issuer certificate "${first.issuer}"`;
  const certificate = first.site === new URL(probe.url).host ? kind : `${kind} of ${first.site}`;
  const daysLeft = (first.atMs - host.wallMs()) / DAY_MS;
  if (daysLeft < 0) return down(`the ${certificate} has expired`);
  return {
    ...result,
    state: daysLeft < probe.certificateDays ? 'warning' : 'ok',
    output: `${result.output}, ${certificate} expires in ${formatPlural(Math.floor(daysLeft), 'day')}`,
  };
}

function down(output: string): ProbeResult {
  return { state: 'critical', output, latencyMs: null };
}

function unknown(output: string): ProbeResult {
  return { state: 'unknown', output, latencyMs: null };
}
