// @module-tag linux
import { beforeAll, expect, test } from 'vitest';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { loadFunctions } from '@/agent/packs/function-loader';
import { readRecording, recordingPaths } from '@/agent/replay/recording-file';
import { testRecording } from '@/agent/replay/test-recording';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { shippedPacks } from '../support/pack-parameters';

const packs = shippedPacks();
const recordings = packs.flatMap((pack) =>
  recordingPaths(pack).map((path) => ({ pack, name: path.replace(/.*packs\//, ''), path })),
);

let collectors: readonly PackedCollector[];
let added: readonly ExpressionFunction[];
beforeAll(async () => {
  collectors = await loadCollectors({ packs, lost: [], faults: [] });
  const { functions } = await loadFunctions([{ level: 'core', path: 'packs' }]);
  added = functions.map((each) => each.function);
}, 60_000);

test('recordings exist', () => {
  expect(recordings.length).toBeGreaterThanOrEqual(3);
});

test.each(recordings)('$name replays with the expected result', async ({ pack, path }) => {
  const { faults } = await testRecording(readRecording(path), pack, { collectors, added });
  expect(faults).toEqual([]);
});
