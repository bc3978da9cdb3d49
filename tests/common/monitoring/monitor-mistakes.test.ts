import { expect, test } from 'vitest';
import { enteredMonitor, monitorDefinition, monitorWarnings } from '@/common/monitoring/monitor';

const http = (fields: object) => ({ type: 'http', target: 'https://shop.example/', ...fields });

test.each<[object, RegExp]>([
  [http({ body: 'abcdef', headers: ['Content-Length: 20'] }), /6 bytes/],
  [http({ body: 'é', headers: ['content-length: 1'] }), /2 bytes/],
  [http({ headers: ['Content-Length: 5'] }), /0 bytes/],
  [http({ body: `\${KEY}`, headers: ['Content-Length: 6'] }), /secret/],
  [{ type: 'ping', target: '127.0.0.010' }, /IPv4/],
  [{ type: 'ping', target: '192.0.2' }, /IPv4/],
  [http({ target: 'http://192.0.2.010:8080/' }), /IPv4/],
  [http({ target: 'https://shop.example/a\u200b' }), /U\+200B/],
  [http({ target: 'https://shop.example/\u200ea' }), /U\+200E/],
  [http({ target: 'https://shop.example/a\u00adb' }), /U\+00AD/],
  [http({ target: 'https://shop.example/a\u200db' }), /U\+200D/],
  [http({ expect: '300' }), /follow: false/],
  [http({ json: ['count(*) = 5'] }), /\["count\(\*\)"\]/],
  [http({ target: 'http://127.1/' }), /read as 127.0.0.1/],
  [http({ json: ['$..status = UP'] }), /write \$..\['status'\] .* or \$.status /],
])('%j is accepted with a warning', (monitor, message) => {
  expect(monitorWarnings(enteredMonitor.parse(monitor))).toEqual([expect.stringMatching(message)]);
});

test.each<[object, RegExp]>([
  [{ type: 'ping', target: '127.0.0.256' }, /IPv4/],
  [{ type: 'tcp', target: '192.0.2.1.5:22' }, /IPv4/],
  [{ type: 'tls', target: '192.0.2.300' }, /IPv4/],
  [http({ json: ['checks[*].length = 2'] }), /count/],
  [http({ json: ['checks[?@.a=1]'] }), /JSONPath/],
  [http({ json: ['checks[*].status != DOWN|FAILED'] }), /one value/],
])('%j is refused when entered, but a stored one loads', (monitor, message) => {
  expect(enteredMonitor.safeParse(monitor).error?.issues[0]?.message).toMatch(message);
  expect(monitorDefinition.safeParse(monitor).success).toBe(true);
});

test.each([
  http({ body: 'é', headers: ['Content-Length: 2'] }),
  http({ method: 'POST', headers: ['Content-Length: 0'] }),
  http({ slow: '4s' }),
  http({ expect: '300', follow: false }),
  http({ json: ['count($[*]) = 5', '["count(*)"] = 5', '["/data"].free > 5'] }),
  http({ json: ["$..['status'] = UP"] }),
  http({ target: 'https://shop.example/می\u200cشود/❤\ufe0f/%E2%80%8B/1.2.3' }),
  { type: 'ping', target: '1.2.3.example' },
  { type: 'ping', target: '2001:db8::1' },
  { type: 'tcp', target: '192.0.2.10:22' },
])('%j is accepted', (monitor) => {
  expect(monitorWarnings(enteredMonitor.parse(monitor))).toEqual([]);
});

test.each([
  [http({ slow: '10s' }), /^slow: .*timeout of 5s/],
  [{ type: 'ping', target: 'gateway', slow: '2000ms', timeout: '2s' }, /^slow: .*timeout of 2s/],
])('%j works, so it is accepted with a warning', (monitor, warning) => {
  expect(monitorWarnings(enteredMonitor.parse(monitor))).toEqual([expect.stringMatching(warning)]);
});
