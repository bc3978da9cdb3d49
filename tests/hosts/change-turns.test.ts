// Covers: agent/compliance
import { randomInt } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { BuiltAgent } from '../agent/cli/built-agent';
import { allowedByOwner } from '../support/allowed-by-owner';

const isRoot = process.getuid?.() === 0;
const NAMES = ['one', 'two', 'three'];
const TURN_MS = 30_000;
/** Time for every agent's turn, including the initial wait for peers. */
const ALL_MS = (NAMES.length + 2) * TURN_MS;
/** A random loopback address, to avoid collisions. */
const HOST = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;

let built: BuiltAgent;
const data = (name: string) => join(built.directory, name);
beforeAll(() => {
  if (!isRoot) return;
  built = new BuiltAgent().build();
  built.nodeFlags = ['--no-opt'];
  mkdirSync(built.packs);
  built.through = allowedByOwner(`enforce: [file-content]\nfiles: [${built.directory}/]\n`);
});
afterAll(() => built?.end());

/** Starts an agent whose local pack requires a missing file. */
async function start(name: string, ...words: string[]): Promise<void> {
  const pack = join(data(name), 'packs/local/site');
  mkdirSync(join(pack, 'compliance'), { recursive: true });
  writeFileSync(join(pack, 'pack.yaml'), 'name: site\nversion: 1.0.0\nsummary: Ours.\n');
  const rule = `file-content: {file: ${built.directory}/${name}.conf, content: x}`;
  const text = `summary: x\nmode: enforce\ninterval: 5s\nrules:\n  - ${rule}\n`;
  writeFileSync(join(pack, 'compliance/conf.yaml'), text);
  const easy = ['--gossip-profile', 'local', '--gossip-listen', HOST];
  await built.startAt(data(name), '--name', name, ...easy, ...words);
}

/** Time of the last remediation, if after `sinceMs`. */
async function fixedMs(name: string, sinceMs: number): Promise<number | undefined> {
  const agent = createLocalClient(socketPath(data(name)));
  // A busy agent is polled again.
  const events = await agent.complianceHistory().catch(() => []);
  return events.findLast(({ to, atMs }) => to === 'fixed' && atMs > sinceMs)?.atMs;
}

test.runIf(isRoot)(
  'agents that detect the same drift at once remediate one at a time',
  async () => {
    await start('one');
    const { body } = await built.callAt(data('one'), 'GET', '/v1/cluster');
    const { address } = body as { address: string };
    for (const name of NAMES.slice(1)) await start(name, '--gossip-seeds', address);
    const allSince = async (sinceMs: number) => {
      const all = () => Promise.all(NAMES.map((name) => fixedMs(name, sinceMs)));
      const options = { timeout: 2 * ALL_MS, interval: 10_000 };
      await expect.poll(async () => (await all()).includes(undefined), options).toBe(false);
      return all();
    };
    await allSince(0);
    for (const name of NAMES) rmSync(`${built.directory}/${name}.conf`);
    const turns = (await allSince(Date.now())).map(
      (atMs = 0) => Math.floor(atMs / TURN_MS) % NAMES.length,
    );
    expect(new Set(turns).size).toBe(NAMES.length);
  },
  5 * ALL_MS,
);
