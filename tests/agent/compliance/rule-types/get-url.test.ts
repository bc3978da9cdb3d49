// @module-tag linux
import { createHash } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { undoOfFile } from '@/agent/compliance/applying/restore/undo-change';
import { FileWriter } from '@/agent/compliance/files/file-writer';
import { getUrl } from '@/agent/compliance/rule-types/get-url';
import { runProgram } from '../run-program';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const BYTES = Uint8Array.of(0x7f, 0x45, 0x4c, 0x46, 0xff, 0x00);
const sha256 = createHash('sha256').update(BYTES).digest('hex');
let server: Server;
let url: string;
beforeEach(async () => {
  server = createServer((request, response) => {
    response.statusCode = request.url === '/tool' ? 200 : 404;
    response.end(BYTES);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool`;
});
afterEach(() => void server.close());

test('a file is downloaded with its permissions, and again when it differs', async () => {
  machine.put('/opt/x', '');
  const wanted = { url, dest_directory: '/opt', sha256: sha256.toUpperCase(), permissions: '755' };
  expect((await machine.mend(getUrl, wanted)).differences).toEqual([]);
  expect(machine.mode('/opt/tool')).toBe(0o755);
  machine.put('/opt/tool', 'changed', 0o755);
  expect((await machine.inspect(getUrl, wanted)).differences).toMatchObject([{ expected: sha256 }]);
  expect((await machine.mend(getUrl, wanted)).differences).toEqual([]);
});

test('a hash mismatch or failed download leaves no changes or files', async () => {
  machine.put('/opt/tool', 'old');
  const other = { url, file: '/opt/tool', sha256: '0'.repeat(64) };
  await expect(machine.mend(getUrl, other)).rejects.toThrow(`its sha256 is ${sha256}, expected`);
  const none = { ...other, url: `${url}s` };
  await expect(machine.mend(getUrl, none)).rejects.toThrow('HTTP status 404');
  expect([machine.names('/opt'), machine.text('/opt/tool')]).toEqual([['tool'], 'old']);
});

test('a pause or concurrent write blocks a download in progress', async () => {
  machine.put('/opt/tool', 'old');
  const [change] = (await machine.inspect(getUrl, { url, file: '/opt/tool', sha256 })).changes;
  if (change?.is !== 'download') throw new Error('expected a download');
  const refusal = () => 'changes are paused';
  const paused = new FileWriter({ root: machine.root, run: runProgram, refusal });
  await expect(paused.apply(change, '.fresh')).rejects.toThrow('changes are paused');
  const run = (words: readonly string[]) => {
    machine.put('/opt/tool', 'by a person');
    return runProgram(words);
  };
  const late = new FileWriter({ root: machine.root, run });
  await expect(late.apply(change, '.fresh')).rejects.toThrow('modified by another process');
  expect([machine.names('/opt'), machine.text('/opt/tool')]).toEqual([['tool'], 'by a person']);
});

test('a download is rolled back if unchanged', async () => {
  machine.put('/opt/x', '');
  const [change] = (await machine.inspect(getUrl, { url, file: '/opt/tool', sha256 })).changes;
  if (change?.is !== 'download') throw new Error('expected a download');
  await machine.writer.apply(change, '.fresh');
  const undo = undoOfFile(change, { is: 'nothing' });
  if (undo.is !== 'remove') throw new Error('expected a removal');
  machine.put('/opt/other', 'by a person');
  const other = machine.writer.apply({ ...undo, path: '/opt/other' }, '.fresh');
  await expect(other).rejects.toThrow('modified by another process');
  await machine.writer.apply(undo, '.fresh');
  expect(machine.names('/opt')).toEqual(['other', 'x']);
});

test('a download without a configured hash is tracked by its actual hash', async () => {
  machine.put('/opt/x', '');
  const wish = { is: 'download', path: '/opt/tool', url, was: null, rights: {} } as const;
  const change = await machine.writer.apply(wish, '.fresh');
  expect(change).toMatchObject({ hash: { algorithm: 'sha256', digits: sha256 } });
  const undo = undoOfFile(change, { is: 'nothing' });
  await machine.writer.apply(undo, '.fresh');
  expect(machine.names('/opt')).toEqual(['x']);
});

test('a hash is required without TLS', () => {
  const { error } = getUrl.parameters.safeParse({ url, file: '/opt/tool' });
  expect(error?.message).toContain('expected a sha256');
  expect(getUrl.parameters.safeParse({ url: 'https://x/y', file: '/y' }).success).toBe(true);
});
