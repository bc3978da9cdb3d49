import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '@/agent/collectors/host';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { probeDns } from '@/agent/collectors/probe/dns-probe';
import {
  prepareDns,
  prepareHttp,
  prepareTcp,
  prepareTls,
} from '@/agent/collectors/probe/prepare-probe';
import type { ProbeRun } from '@/agent/collectors/probe/run-probes';
import { probeTcp } from '@/agent/collectors/probe/tcp-probe';
import { STARVATION_TEXT, StarvationWatch } from '@/agent/collectors/starvation-watch';
import { messageOf } from '@/common/base/errors';
import type { Probe, ProbeResult } from '@/common/monitoring/probe';
import type { ProbeDefinition } from '@/common/monitoring/probe-definition';
import { durationMs } from '@/common/monitoring/probe-fields';
import { definitionOfProbe } from '@/common/monitoring/probe-request';
import type { ProbeSecrets } from '@/common/monitoring/probe-secrets';
import { systemClock } from '@/common/node/system-clock';
import { checkHttp, checkTls, down } from './certificate-probes';
import { ping } from './ping';
import { probeService } from './probe-service';

export type ProbeHost = Pick<Host, 'nowMs' | 'wallMs' | 'run' | 'platform' | 'tryText'>;

const OUTPUT_LENGTH_MAX = 300;
const SPACING_MS = 10;
const UNSUPPORTED: ProbeResult = {
  state: 'unknown',
  output: 'This agent does not support the type or an option of the monitor. Upgrade it.',
  latencyMs: null,
};
const STARVED: ProbeResult = {
  state: 'unknown',
  output: `not measured, because ${STARVATION_TEXT}`,
  latencyMs: null,
};

/** Starts probes one after another, so that they do not inflate each other's latency. */
export function runProbeBatch(
  probes: readonly (Probe | null)[],
  host: ProbeHost,
): Promise<ProbeResult[]> {
  return Promise.all(
    probes.map((probe, index) =>
      sleep(index * SPACING_MS).then(() => (probe === null ? UNSUPPORTED : runProbe(probe, host))),
    ),
  );
}

/** Probes a monitor's target from this host. Never rejects. */
export async function runProbe(probe: Probe, host: ProbeHost): Promise<ProbeResult> {
  const secrets = probe.type === 'definition' ? probe.secrets : {};
  const result = await measure(probe, secrets, host).catch(
    (error: unknown): ProbeResult => ({
      state: 'unknown',
      output: messageOf(error),
      latencyMs: null,
    }),
  );
  // A target can reflect a secret in a redirect's host name.
  const output = Object.values(secrets)
    .flatMap((value) =>
      value.length < 4 ? [] : [value, encodeURIComponent(Buffer.from(value).toString())],
    )
    .reduce((text, value) => text.replaceAll(value, '***'), result.output);
  return { ...result, output: output.slice(0, OUTPUT_LENGTH_MAX).replaceAll('\0', '') };
}

/** Rejects if this host cannot run the probe, which says nothing about the target. */
async function measure(probe: Probe, secrets: ProbeSecrets, host: ProbeHost): Promise<ProbeResult> {
  if (probe.type === 'service') {
    const { result, wasPaused } = await watched(() => probeService(probe, () => host.nowMs()));
    // The server compares every response time with the usual one.
    return wasPaused ? STARVED : result;
  }
  const definition = definitionOfProbe(probe);
  const run = prepare(definition, secrets, host);
  const signal = timeLimit(new AbortController().signal, durationMs(definition.timeout));
  const clock = { nowMs: () => host.nowMs(), wallMs: () => host.wallMs() };
  const { result, wasPaused } = await watched(() =>
    run({ ...clock, signal }).catch((error: unknown) => down(messageOf(error))),
  );
  const { slow } = definition;
  const isSlow = slow !== undefined && (result.latencyMs ?? 0) > durationMs(slow);
  const hasTimedOut = signal.aborted && result.state === 'critical';
  if (wasPaused) return isSlow || hasTimedOut ? STARVED : { ...result, latencyMs: null };
  if (!isSlow) return result;
  return { ...result, state: 'warning', output: `slower than ${slow}; ${result.output}` };
}

/** The agent's pauses count as the target's time. Short waits for a CPU do not matter here. */
async function watched(
  run: () => Promise<ProbeResult>,
): Promise<{ result: ProbeResult; wasPaused: boolean }> {
  const watch = new StarvationWatch(systemClock, { tryText: () => undefined });
  let wasPaused = false;
  const result = await run().finally(() => {
    wasPaused = watch.end();
  });
  return { result, wasPaused };
}

function prepare(
  definition: ProbeDefinition,
  secrets: ProbeSecrets,
  host: ProbeHost,
): (run: ProbeRun) => Promise<ProbeResult> {
  switch (definition.type) {
    case 'http': {
      const request = prepareHttp(definition, secrets, host);
      return (run) => checkHttp(request, { ...definition, wallMs: host.wallMs() }, run);
    }
    case 'tls': {
      const handshake = prepareTls(definition, host);
      return (run) => checkTls(handshake, { ...definition, wallMs: host.wallMs() }, run);
    }
    case 'tcp':
      return async (run) => {
        const startMs = run.nowMs();
        await probeTcp(prepareTcp(definition), run);
        return { state: 'ok', output: 'connected', latencyMs: run.nowMs() - startMs };
      };
    case 'dns':
      return async (run) => {
        const { problem, answers, latencyMs } = await probeDns(prepareDns(definition), run);
        return problem === undefined
          ? { state: 'ok', output: answers.join(', '), latencyMs }
          : down(problem);
      };
    case 'ping':
      return () =>
        ping(
          { type: 'ping', host: definition.target, timeoutMs: durationMs(definition.timeout) },
          host,
        );
  }
}
