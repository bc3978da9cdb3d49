// @module-tag gnu
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { shellCommand } from '@/agent/compliance/planning/change-command';
import { changeDiff } from '@/agent/compliance/planning/change-diff';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { decodeLossless, encodeLossless } from '@/agent/platform/lossless-text';
import { TEST_SEED } from '@/tests/support/seed';
import { ComplianceRig } from '../compliance-rig';

const FILE = '/etc/sample';
/** Latin-1, UTF-8, Shift JIS, an encoded surrogate and a truncated sequence. */
const OTHER = '# Ren\xe9 Ren\xc3\xa9 \x93\xfa\x96{ \xed\xb3\xa9 \xf0\x9f\n';

function rigWithFile() {
  const rig = new ComplianceRig();
  onTestFinished(() => rig.stop());
  const path = rig.machine.at(FILE);
  writeFileSync(path, `${OTHER}a=\xe9\n`, 'latin1');
  return { rig, path, bytes: () => readFileSync(path, 'latin1') };
}

test('any bytes survive decoding and encoding', async () => {
  const piece = fc.oneof(
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc.string({ unit: 'binary' }).map((text) => Buffer.from(text)),
  );
  const roundTrip = fc.property(fc.array(piece), (pieces) => {
    const bytes = Buffer.concat(pieces);
    expect(encodeLossless(JSON.parse(JSON.stringify(decodeLossless(bytes))))).toEqual(bytes);
  });
  await fc.assert(roundTrip, { seed: TEST_SEED });
});

test.each([
  [`file-line: {file: ${FILE}, line: a=1, match: ^a=.$}`, 'a=1\n'],
  [`file-block: {file: ${FILE}, block: b, start: "#<", end: "#>"}`, 'a=\xe9\n#<\nb\n#>\n'],
])('%s keeps the other lines', async (rule, rest) => {
  const { rig, bytes } = rigWithFile();
  rig.load({ sample: `summary: Sample.\nmode: enforce\nrules:\n  - ${rule}\n` });
  const results = await rig.run('sample');
  expect(results).toMatchObject([{ state: 'fixed' }]);
  expect(JSON.stringify(results)).not.toMatch(/\\udc/);
  expect(bytes()).toBe(OTHER + rest);
});

test('a restore returns the original bytes', async () => {
  const { rig, bytes } = rigWithFile();
  const before = bytes();
  const rule = `{file-line: {file: ${FILE}, line: a=1, match: ^a=}, post_commands: ["false"]}`;
  rig.load({ sample: `summary: Sample.\nmode: enforce\nrules:\n  - ${rule}\n` });
  expect((await rig.run('sample'))[0]?.reason).toContain('restored');
  expect(bytes()).toBe(before);
});

test('evidence and diffs show the bytes, and the shell command keeps them', async () => {
  const { rig, path, bytes } = rigWithFile();
  const wanted = { file: FILE, line: 'a=1', match: '^a=' };
  const { differences, changes } = await rig.machine.inspect(fileLine, wanted);
  expect(differences).toMatchObject([{ found: '"a=\\xE9"' }]);
  expect(changeDiff(changes[0])).toContain('-a=\\xE9\n');
  const content = `${changes[0].content}\udce9\n`;
  spawnSync('sh', ['-c', shellCommand([{ ...changes[0], path, content }])]);
  expect(bytes()).toBe(`${OTHER}a=1\n\xe9\n`);
});
