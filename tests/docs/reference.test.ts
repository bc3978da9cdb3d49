import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { REFERENCE_PAGES } from '@/scripts/docs/reference-pages';

test.each(Object.entries(REFERENCE_PAGES))('%s is current', async (path, render) => {
  expect(readFileSync(path, 'utf8'), 'Run "npm run docs".').toBe(await render());
});

test('the configuration page lists exactly the variables that the server reads', () => {
  const names = (path: string, pattern: RegExp) =>
    new Set(readFileSync(path, 'utf8').match(pattern));
  const read = names('server/env.ts', /(?<=^ {2})(OPSBRO|DATABASE)_\w+(?=:)/gm);
  expect(read).toContain('OPSBRO_PORT');
  expect(names('docs/reference/configuration.md', /(?<=^\| `)[A-Z_]+(?=`)/gm)).toEqual(read);
});
