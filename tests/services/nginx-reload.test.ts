// Covers: packs/nginx
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ReloadChecks } from '@/agent/compliance/applying/reload-checks';
import { createFileReader } from '@/agent/compliance/files/file-reader';
import { hasPrograms } from './support/service-program';

const NGINX = '/usr/sbin/nginx';
const hasNginx = hasPrograms(NGINX);

const pack = {
  manifest: { service: { programs: ['nginx'] } },
  collectors: [{ load: () => import('@/packs/nginx/collectors/nginx') }],
};

async function startNginx() {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-nginx-'));
  const file = join(folder, 'nginx.conf');
  const base = `daemon off; pid ${folder}/pid; error_log ${folder}/error.log; events {}\n`;
  writeFileSync(file, base);
  const master = spawn(NGINX, ['-c', file, '-e', `${folder}/error.log`], { stdio: 'ignore' });
  onTestFinished(async () => {
    master.kill();
    await once(master, 'exit');
    rmSync(folder, { recursive: true });
  });
  const children = `/proc/${master.pid}/task/${master.pid}/children`;
  await vi.waitFor(() => expect(readFileSync(children, 'utf8')).not.toBe(''), 10_000);
  const checks = new ReloadChecks();
  checks.load([pack]);
  return {
    file,
    async reload(added) {
      const verify = await checks.prepare(master.pid, createFileReader('/'));
      writeFileSync(file, base + added);
      master.kill('SIGHUP');
      return { reason: await verify() };
    },
  };
}

test.skipIf(!hasNginx)(
  "the nginx pack verifies a reload by the master's answer",
  async () => {
    const { file, reload } = await startNginx();
    expect(await reload('worker_processes 2;')).toEqual({ reason: undefined });
    expect(await reload('unknown_directive;')).toEqual({
      reason: `nginx rejected the reload: an error in ${file}:2`,
    });
  },
  30_000,
);

test('a program that no pack declares has no reload check', async () => {
  const checks = new ReloadChecks();
  checks.load([pack]);
  expect(await checks.prepare(process.pid, createFileReader('/'))).toBeUndefined();
});
