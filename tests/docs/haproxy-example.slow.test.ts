// Covers: examples/balanced
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';

const HAPROXY = '/usr/sbin/haproxy';
const TEMPLATE = readFileSync('examples/balanced/site/generators/templates/haproxy.tpl', 'utf8');

async function startBackend(name: string) {
  const server: Server = createServer((_, response) => response.end(name));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => void server.close().closeAllConnections();
  onTestFinished(stop);
  return { stop, line: `  server ${name} 127.0.0.1:${Object(server.address()).port}` };
}

test.skipIf(!existsSync(HAPROXY))(
  'the example loses no request to a stopped backend, and falls back to a drained one',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'haproxy-'));
    const [socketPath, file] = [join(folder, 'site.sock'), join(folder, 'haproxy.cfg')];
    const [a, b, c] = await Promise.all(['a', 'b', 'c'].map(startBackend));
    const head = TEMPLATE.slice(0, TEMPLATE.indexOf('{%'))
      .replace('/run/haproxy', folder)
      .replace('*:8080', socketPath);
    writeFileSync(file, `${head}${a.line} backup\n${b.line}\n${c.line}\n`);
    const haproxy = spawn(HAPROXY, ['-db', '-f', file], { stdio: 'ignore' });
    const exited = once(haproxy, 'exit');
    onTestFinished(async () => {
      haproxy.kill();
      await exited;
      rmSync(folder, { recursive: true });
    });
    async function responders(): Promise<string> {
      const names = new Set<string>();
      for (let request = 0; request < 4; request++) {
        const [response] = await once(get({ socketPath, agent: false }), 'response');
        const body = await text(response);
        names.add(response.statusCode === 200 ? body : 'failed');
      }
      return [...names].sort().join();
    }
    await expect.poll(responders).toBe('b,c');
    b.stop();
    expect(await responders()).toBe('c');
    c.stop();
    await expect.poll(responders).toBe('a');
  },
);
