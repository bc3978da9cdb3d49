import { once } from 'node:events';
import { rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { Deployment } from './deployment';
import { CURRENT, type Release } from './paths';
import { eventually, type Untyped } from './processes';
import { writeFiles } from './write-files';

const RUNNING = { State: 'running', Status: 'Up' };
/** This is a failure only for a container that the agent has seen running. */
const TERMINATED = { State: 'exited', Status: 'Exited (143)' };

/** A container ends while its agent is upgraded. Only the stored state shows that it should run. */
export async function expectContainerStateKept(release: Release): Promise<void> {
  const deployment = new Deployment();
  onTestFinished(() => deployment.close());
  const web = { Id: 'a'.repeat(64), Names: ['/web'], Image: 'shop', ...RUNNING };
  const retired = { Id: 'b'.repeat(64), Names: ['/retired'], Image: 'blog', ...TERMINATED };
  const url = await serveEngine([web, retired]);
  const agent = deployment.agent(release.installation, 'containers');
  await agent.configure();
  writeFiles(agent.directory, {
    'packs/local/docker/parameters.yaml': { url, find_engines: false },
  });

  async function monitoredBy(installation: string): Promise<Untyped> {
    const pack = `${agent.directory}-packs/docker`;
    rmSync(pack, { force: true });
    symlinkSync(join(installation, 'dist/agent/packs/docker'), pack);
    agent.installation = installation;
    await agent.start();
    await eventually(() => agent.api('/v1/collectors/docker/run', 'POST'));
    const monitored = await agent.evaluate('{{collector.docker.monitored}}');
    await agent.stop();
    return monitored;
  }

  expect(await monitoredBy(release.installation)).toMatchObject([{ name: 'web', state: 'ok' }]);
  Object.assign(web, TERMINATED);
  expect(await monitoredBy(CURRENT)).toMatchObject([{ name: 'web', state: 'critical' }]);
}

/** Returns the URL of an Engine API that lists these containers. */
async function serveEngine(containers: readonly object[]): Promise<string> {
  const responses = Object.entries({
    '/info': { ServerVersion: '28.0.1', Images: 2, MemTotal: 8e9 },
    '/containers/json': containers,
  });
  const engine = createServer(({ url = '' }, response) => {
    const [, body] = responses.find(([path]) => url.includes(path)) ?? [];
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(engine, 'listening');
  onTestFinished(() => engine.close().closeAllConnections());
  return `http://127.0.0.1:${(engine.address() as AddressInfo).port}`;
}
