import { expect, test } from 'vitest';
import { monitorDefinition } from '@/common/monitoring/monitor';

const http = { type: 'http', target: 'http://shop.test' };
const dns = { type: 'dns', target: 'shop.test' };

test.each([
  ['type', 'HTTP', 'http', http],
  ['target', ' http://shop.test/a b ', 'http://shop.test/a b', http],
  ['target', 'http://shop.test?to=a@b', 'http://shop.test?to=a@b', http],
  ['expect', '200, 301', '200,301', http],
  ['expect', [200, '3XX'], '200,300-399', http],
  ['expect', '200 - 204 301', '200-204,301', http],
  ['attempts', '3', 3, http],
  ['nodes', 'web-1, web-2', ['web-1', 'web-2'], http],
  ['interval', '2 Minutes', '2 minutes', http],
  ['record', 'mx', 'MX', dns],
  ['server', '[::1]', '::1', dns],
  ['server', '@127.0.0.1#5353', '127.0.0.1:5353', dns],
  ['expect', ['192.0.2.1', '192.0.2.2'], '192.0.2.1, 192.0.2.2', dns],
  ['target', '[::1]', '::1', { type: 'ping' }],
  ['target', 'tcp://bücher.test:80', 'xn--bcher-kva.test:80', { type: 'tcp' }],
  ['period', '1w', '1w', { type: 'heartbeat' }],
  ['period', '2 weeks', '2 weeks', { type: 'heartbeat' }],
])('%s: %j means %j', (key, typed, meant, base) => {
  expect(monitorDefinition.parse({ ...base, [key]: typed })).toHaveProperty(key, meant);
});

test.each([
  { type: 'heartbeat', period: '1M' },
  { ...dns, target: 'bücher.test/path' },
  { ...dns, expect: [{}] },
  { ...http, expect: [] },
  { ...http, target: 'http:///me:secret@shop.test' },
  { ...http, target: 'http://a.test/ http://b.test/' },
  { ...http, target: 'http://a.test/ contains=ok' },
])('%j is refused', (definition) => {
  expect(monitorDefinition.safeParse(definition).success).toBe(false);
});
