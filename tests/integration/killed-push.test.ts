import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pushedDirectory } from '@/agent/packs/pack-locations';
import { seededRandom } from '@/common/base/random';
import { createConsoleClient } from '@/server/api/console/console-client';
import { LabServer } from '../lab/lab-server';
import { until } from '../scripts/launched';
import { CutCable } from '../support/cut-cable';
import { AgentProcess } from './agent-process';

const SEED = Number(process.env.OPSBRO_TEST_SEED ?? 20_261_224);
const KILLS = Number(process.env.OPSBRO_TEST_KILLS ?? 5);
/** Time for a push to reach all agents on an idle host. */
const PUSH_MS = 500;
const FILES = 20;
const PATIENCE_MS = 120_000;
const scope = 'global';

const folder = mkdtempSync(join(tmpdir(), 'opsbro-killed-push-'));
const server = new LabServer(join(folder, 'server'));
const cable = new CutCable();
const packs = join(folder, 'packs');
const agents = ['a', 'b', 'c'].map(
  (name) => new AgentProcess(join(folder, name), ['--packs', packs]),
);
const { api } = createConsoleClient(join(folder, 'server/server'), 'root');
const place = () => ({ url: cable.url, serverKey: server.serverKey });

beforeAll(async () => {
  mkdirSync(join(packs, 'box'), { recursive: true });
  writeFileSync(join(packs, 'box/pack.yaml'), 'name: box\nversion: 1.0.0\nsummary: A box.\n');
  await server.start();
  await cable.open(Number(new URL(server.url).port));
  for (const [at, agent] of agents.entries()) {
    await server.enrol(Buffer.from(await agent.publicKey(), 'base64'), `box-${at}`);
    agent.start(place());
  }
}, PATIENCE_MS);

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.kill()));
  await cable[Symbol.asyncDispose]();
  await server.kill();
  rmSync(folder, { recursive: true, force: true });
});

/** All files of a revision share a marker, which reveals mixed revisions. */
async function push(word: string): Promise<void> {
  const { revision: base } = await api.packs.files.query({ scope });
  const changes = Array.from({ length: FILES }, (_, at) => {
    return { path: `box/checks/c${at}.yaml`, text: `summary: ${word}\nwarning_if: 1 > 2\n` };
  });
  await api.packs.push.mutate({ scope, base, reason: word, changes });
}

/** The agent's active packs, read from disk. */
function onDisk({ directory }: AgentProcess) {
  const root = pushedDirectory(directory);
  const order = JSON.parse(readFileSync(join(root, scope, 'order.json'), 'utf8'));
  const checks = join(root, scope, 'packs/box/checks');
  const texts = readdirSync(checks).map((name) => readFileSync(join(checks, name), 'utf8'));
  const folders = readdirSync(root).filter((name) => name.startsWith(`${scope}.`));
  const { revision } = JSON.parse(order.text);
  return { revision, folders: folders.length, files: texts.length, texts: [...new Set(texts)] };
}

test(
  `every node converges on the complete server revision despite kills and disconnects during a push (seed ${SEED})`,
  async () => {
    const random = seededRandom(SEED);
    for (let kill = 1; kill <= KILLS; kill++) {
      // An interrupted push may or may not have committed; the next push reveals which.
      const pushing = push(`push ${kill}`).catch(() => undefined);
      await sleep(random.next() * PUSH_MS);
      const victim = Math.floor(random.next() * (agents.length + 2));
      const agent = agents[victim];
      if (agent !== undefined) {
        await agent.kill();
        agent.start(place());
      } else if (victim === agents.length) {
        await server.kill();
        await server.start();
      } else {
        cable.cut();
        await sleep(random.next() * PUSH_MS);
        cable.mend();
      }
      await pushing;
    }
    const { revision, files } = await api.packs.files.query({ scope });
    expect(revision).toBeGreaterThan(0);
    await until(
      'all say that they run it',
      async () => {
        const nodes = await api.packs.nodes.query({ scope });
        return nodes.length === agents.length && nodes.every((node) => node.revision === revision);
      },
      PATIENCE_MS,
    );
    const texts = [...new Set(files.map(({ text }) => text))];
    expect(texts).toHaveLength(1);
    const whole = { revision, folders: 1, files: FILES, texts };
    expect(agents.map(onDisk)).toEqual(agents.map(() => whole));
  },
  2 * PATIENCE_MS,
);
