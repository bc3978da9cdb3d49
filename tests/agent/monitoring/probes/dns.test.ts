import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { afterAll, expect, test } from 'vitest';
import dns from '@/packs/dns/collectors/dns';
import { packParameters } from '../../../support/pack-parameters';
import { collectWith } from '../../../support/recorded-host';
import { host, runMonitor } from './run-monitor';

const strings = (...texts: string[]) =>
  texts.flatMap((text) => [Buffer.byteLength(text), ...Buffer.from(text)]);
const MAIL = strings('mail', 'test', '');
const defaults = packParameters('dns', {});
const KEY = 'k'.repeat(200);
let data: number[] = [];
const socket = createSocket('udp4').on('message', (query, from) => {
  const end = query.indexOf(0, 12) + 5;
  const head = [...query.subarray(0, 2), 0x85, 0x80, 0, 1, 0, 1, 0, 0, 0, 0];
  const record = [
    192,
    12,
    ...query.subarray(end - 4, end),
    0,
    0,
    0,
    0,
    data.length >> 8,
    data.length,
  ];
  socket.send(
    Buffer.from([...head, ...query.subarray(12, end), ...record, ...data]),
    from.port,
    from.address,
  );
});
await once(socket.bind(0, '127.0.0.1'), 'listening');
const server = `127.0.0.1:${socket.address().port}`;
afterAll(() => void socket.close());

test.each([
  ['AAAA', '2001:0DB8:0:0::0001', 1, [32, 1, 13, 184, ...Array(11).fill(0), 1]],
  ['MX', '10  Mail.test.', 1, [0, 10, ...MAIL]],
  ['MX', 'shop.test.\t300\tIN\tMX\t10 mail.test.', 1, [0, 10, ...MAIL]],
  ['MX', 'mail.test', 1, [0, 10, ...MAIL]],
  ['MX', '20 mail.test.', 0, [0, 10, ...MAIL]],
  ['MX', '0 .', 1, [0, 0, 0]],
  ['SRV', '0 5 25 mail.test.', 1, [0, 0, 0, 5, 0, 25, ...MAIL]],
  ['CNAME', 'bücher.test.', 1, strings('xn--bcher-kva', 'test', '')],
  ['NS', 'mail.test.', 1, MAIL, 'bücher.test'],
  ['PTR', 'mail.test.', 1, MAIL, '127.0.0.1'],
  ['PTR', 'mail.test', 1, MAIL, '::1'],
  ['CAA', '0 issue "ca.test"', 1, [0, ...strings('issue'), ...Buffer.from('ca.test')]],
  ['TXT', `"${KEY}" "${KEY}"`, 1, strings(KEY, KEY)],
  ['TXT', '"rua=a, b"', 1, strings('rua=a, b')],
  ['TXT', 'rua=a,b', 1, strings('rua=a,b')],
  ['TXT', 'rua=a', 0, strings('rua=a,b')],
  ['TXT', '"caf\\195\\169\\; \\"a\\""', 1, strings('café; "a"')],
  ['TXT', 'token=abc', 0, strings('token=AbC')],
  ['TXT', 'end.', 0, strings('end')],
])(
  '%s %s gives up=%i in a monitor and in the pack',
  async (...[record, expected, up, served, target = 'shop.test']) => {
    data = served;
    expect(await runMonitor({ type: 'dns', target, server, record, expect: expected })).toMatch(
      up ? /^ok/ : /^critical/,
    );
    const targets = [`${target} name=t server=${server} type=${record} expect='${expected}'`];
    expect(await collectWith({ ...defaults, texts: () => targets }, dns, host)).toMatchObject({
      data: { targets: { t: { up } } },
    });
  },
);
