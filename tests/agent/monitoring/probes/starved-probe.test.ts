import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { runProbe } from '@/agent/monitoring/probes/run-probe';
import { monitorDefinition } from '@/common/monitoring/monitor';
import { probeOf } from '@/common/monitoring/probe-request';
import { host } from './run-monitor';

/** The server shares this thread, so it can pause the agent in the middle of a probe. */
async function listen(pauseMs: number, status?: number): Promise<number> {
  const server = createServer((_, response) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    if (status !== undefined) response.writeHead(status).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

const service = (port: number) => ({
  type: 'service',
  request: 'http',
  address: '127.0.0.1',
  port,
});
const monitor = (port: number, limits: object = { timeout: '1s' }) =>
  probeOf(
    monitorDefinition.parse({ type: 'http', target: `http://127.0.0.1:${port}/`, ...limits }),
    {},
  );

test.each([
  ['a service that responds', service, 200],
  ['a monitor that seems slow', (port) => monitor(port, { slow: '1s' }), 200],
  ['a monitor that times out', monitor, undefined],
])('%s while the agent is paused is unknown', async (_, probeAt, status) => {
  expect(await runProbe(probeAt(await listen(1_700, status)), host)).toEqual({
    state: 'unknown',
    output: 'not measured, because the agent gets too little CPU time',
    latencyMs: null,
  });
});

test.each([
  ['times out', 0, undefined, /timed out|no response/],
  ['fails during a short pause', 300, 500, /500/],
])('a target that %s is down', async (_, pauseMs, status, output) => {
  const result = await runProbe(monitor(await listen(pauseMs, status)), host);
  expect(result).toMatchObject({ state: 'critical', output: expect.stringMatching(output) });
});

test.each([
  [200, 'ok'],
  [500, 'critical'],
])('HTTP %i within the timeout is %s despite a pause, without a latency', async (status, state) => {
  const result = await runProbe(monitor(await listen(1_700, status), {}), host);
  expect(result).toMatchObject({ state, latencyMs: null });
});
