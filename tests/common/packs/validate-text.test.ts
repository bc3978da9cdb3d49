import { expect, test } from 'vitest';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { validateText } from '@/common/packs/validate-text';
import { readDashboardText } from '@/server/metrics/dashboards/dashboard-text';

const expanding = Array.from({ length: 12 }, (_, at) =>
  at === 0 ? 'a0: &a0 [x]' : `a${at}: &a${at} [${Array(9).fill(`*a${at - 1}`)}]`,
).join('\n');

test.each([
  ['deep nesting', `a: ${'['.repeat(30_000)}`, /nested more than 200/],
  ['many aliases', `a: &a x\nb: [${Array(5_000).fill('*a')}]`, /More than 1000 aliases/],
  ['expanding aliases', expanding, /alias count/],
])('the server rejects YAML with %s', (_title, text, message) => {
  const error = expect.objectContaining({
    code: 'INVALID',
    message: expect.stringMatching(message),
  });
  expect(() => validateText({ path: 'shop/checks/a.yaml', text }, GLOBAL_SCOPE)).toThrow(error);
  expect(() => readDashboardText('shop', text)).toThrow(error);
});
