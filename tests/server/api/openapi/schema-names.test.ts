import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

test('keeps released schema names, which generated clients use as type names', () => {
  const released = readFileSync('tests/fixtures/release-1/openapi-schemas.txt', 'utf8');
  const { components } = JSON.parse(readFileSync('server/api/openapi/openapi.json', 'utf8'));
  const names = [...released.trim().split('\n'), 'PatchHost', 'PatchHostRow', 'PatchHostState'];
  expect(names.filter((name) => !(name in components.schemas))).toEqual([]);
});
