import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyDataDirectory } from '@/server/db/create-data-directory';
import { testFolder } from './transfer/transfer-rig';

test('replaces the draft of a crashed start with the same process ID, as in a container', () => {
  using folder = testFolder();
  const [template, draft] = [folder.file('template'), folder.file(`pg.creating-${process.pid}`)];
  for (const directory of [template, draft]) mkdirSync(directory);
  writeFileSync(join(template, 'PG_VERSION'), '18');
  writeFileSync(join(draft, 'PG_VERSION'), '');
  copyDataDirectory(template, folder.file('pg'));
  expect(readFileSync(folder.file('pg/PG_VERSION'), 'utf8')).toBe('18');
  expect(readdirSync(folder.path).sort()).toEqual(['pg', 'template']);
});
