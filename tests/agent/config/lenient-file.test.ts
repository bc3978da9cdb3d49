import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { validSettingsFromFile } from '@/agent/config/settings-from-file';
import { testFolder } from '../../server/db/transfer/transfer-rig';

function read(text: string) {
  using folder = testFolder();
  const path = join(folder.path, 'agent.yml');
  const warnings: string[] = [];
  writeFileSync(path, text);
  return { values: validSettingsFromFile(path, warnings).values, warnings };
}

test.each([
  'answers: non',
  'serverRequests: nothing',
  'kv: { writer: [a] }',
  'gossip: { relay: never, lisen: x }',
  'answers: none\nname: [x',
  '{"answers": "none", ',
])('an error in %j does not lift the restriction', (text) => {
  expect(() => read(text)).toThrow(/agent\.yml/);
});

test('an unknown key beside a restriction is a warning', () => {
  expect(read('answers: none\ncomment: mine')).toEqual({
    values: { answers: 'none' },
    warnings: [expect.stringContaining('comment')],
  });
});
