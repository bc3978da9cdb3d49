import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createPackagesReader } from '@/agent/monitoring/expression/installed-packages';

test('concurrent queries share one read, until the database changes or a read fails', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'opsbro-packages-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const status = join(directory, 'status');
  const install = (version: string) =>
    fs.writeFileSync(status, `Package: curl\nStatus: install ok installed\nVersion: ${version}\n`);
  const packages = createPackagesReader(() => status);
  const version = async () => (await packages())('curl');

  // The last step of each read.
  const clone = vi.spyOn(globalThis, 'structuredClone');
  onTestFinished(() => clone.mockRestore());
  install('1');
  expect(await Promise.all([version(), version(), version()])).toEqual(['1', '1', '1']);
  expect(clone).toHaveBeenCalledTimes(1);
  install('1.1');
  clone.mockImplementationOnce(() => {
    throw new Error('EMFILE');
  });
  await expect(version()).rejects.toThrow('EMFILE');
  expect(await version()).toBe('1.1');
});

test('the journal of an interrupted dpkg overrides its status file', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'opsbro-packages-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const write = (file: string, name: string, status: string) =>
    fs.writeFileSync(join(directory, file), `Package: ${name}\nStatus: ${status}\nVersion: 1\n`);
  write('status', 'curl', 'install ok installed');
  const packages = createPackagesReader(() => join(directory, 'status'));
  expect(await (await packages())('curl')).toBe('1');
  fs.mkdirSync(join(directory, 'updates'));
  write('updates/0000', 'curl', 'deinstall ok installed');
  write('updates/0001', 'curl', 'deinstall ok half-installed');
  write('updates/0002', 'wget', 'install ok installed');
  write('updates/tmp.i', 'wget', 'purge ok not-installed');
  const versionOf = await packages();
  expect([await versionOf('curl'), await versionOf('wget')]).toEqual([undefined, '1']);
  expect(await versionOf('curl', undefined, true)).toBe('1');
});
