import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createSystemHost } from '@/agent/collectors/system-host';
import { systemClock } from '@/common/node/system-clock';
import { unpackLz4 } from '@/packs/linux/debian/lz4-frame';
import { openPackageList } from '@/packs/linux/debian/package-lists';

const LISTS = resolve('tests/fixtures/hosts/debian-12-vm/var/lib/apt/lists');
const LIST = join(LISTS, readdirSync(LISTS).find((name) => name.endsWith('.lz4')) ?? '');

function decompressWithApt(path: string, signal: AbortSignal) {
  const list = { path, isSecurity: false, priority: 'normal' } as const;
  return openPackageList(createSystemHost(systemClock), list, signal);
}

async function text(chunks: AsyncIterable<Uint8Array>) {
  let result = '';
  for await (const chunk of chunks) result += Buffer.from(chunk).toString('latin1');
  return result;
}

describe.skipIf(!existsSync('/usr/lib/apt/apt-helper'))('apt-helper', { tags: ['gnu'] }, () => {
  test('agrees with the built-in LZ4 decoder', async ({ signal }) => {
    const expected = await text(unpackLz4(Readable.from([readFileSync(LIST)])));
    expect(expected).toContain('Package: ');
    expect(await text(decompressWithApt(LIST, signal))).toBe(expected);
  });

  test('reports a missing, truncated or corrupt list', async ({ signal }) => {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-lists-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'truncated.lz4'), readFileSync(LIST).subarray(0, -100));
    writeFileSync(join(directory, 'corrupt.lz4'), 'not an LZ4 frame');
    for (const name of ['missing', 'truncated', 'corrupt']) {
      const chunks = decompressWithApt(join(directory, `${name}.lz4`), signal);
      await expect(text(chunks), name).rejects.toThrow('apt-helper failed: E: ');
    }
  });
});
