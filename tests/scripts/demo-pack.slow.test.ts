import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { packValidators } from '@/agent/runtime/pack-validators';
import { createLanguage } from '@/common/expression/function-table';
import { writeDemoPack } from '../../scripts/lib/demo/demo-pack.mjs';

test('the demo pack is valid', () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-demo-'));
  writeDemoPack(directory);
  const places = [{ level: 'local', path: join(directory, 'packs/local') }] as const;
  const validators = packValidators(createLanguage([]));
  const tree = loadPackTree({ places, memory: new LastGoodCache(), validators });
  expect(tree.faults).toEqual([]);
  expect(tree.packs.map(({ name, notLoaded }) => [name, notLoaded])).toEqual([['demo', []]]);
  rmSync(directory, { recursive: true });
});
