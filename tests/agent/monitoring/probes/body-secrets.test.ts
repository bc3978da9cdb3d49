// biome-ignore-all lint/suspicious/noTemplateCurlyInString: secret references
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { smallServer } from '../../../support/small-server';
import { runMonitor } from './run-monitor';

const P = `k7"T\\x+9&b%41 <é>'=]]>$&`;

async function received(body: string, options: object = {}, secret = P) {
  const seen = { body: '', key: '' };
  const site = createServer(async (request, response) => {
    seen.key = Buffer.from(String(request.headers['x-key']), 'latin1').toString();
    seen.body = await text(request);
    response.end();
  });
  await using server = await smallServer((socket) => site.emit('connection', socket));
  const target = `http://127.0.0.1:${server.port}`;
  await runMonitor({ type: 'http', target, body, ...options }, { P: secret });
  return seen;
}

const json = (body: string): string => JSON.parse(body).p;
const form = (body: string): string => new URLSearchParams(body).get('p') ?? '';
const xml = (body: string): string =>
  (/>([^<]*)<\/p>$/.exec(body)?.[1] ?? '').replace(/&(?:#(\d+);)?/g, (_, code) =>
    String.fromCharCode(code),
  );
const cdata = (body: string): string =>
  [...body.matchAll(/<!\[CDATA\[(.*?)\]\]>/g)].map(([, part]) => part).join('');

test.each([
  ['application/json', '{"p":"${P}"}', json],
  ['application/vnd.api+json; charset=utf-8', ' {"a":"\\"x\\"\\\\","p":"${P}"}', json],
  ['', '{"p":"${P}"}', json],
  ['application/json', '{"p":"{\\"p\\":\\"${P}\\"}"}', (body: string) => json(json(body))],
  ['', 'user=a&p=${P}&b=1', form],
  ['application/x-www-form-urlencoded; charset=UTF-8', 'p=${P}', form],
  ['', 'p={"p":"${P}"}', (body: string) => json(form(body))],
  ['text/xml', '<?xml version="1.0"?><p>${P}</p>', xml],
  ['application/soap+xml', '<p><![CDATA[${P}]]></p>', cdata],
  ['text/plain', 'p=${P}', (body: string) => body.slice(2)],
  ['application/json', '${P}', String],
  ['', '${P}', String],
])('a site reads the secret from the %s body %s', async (type, body, read) => {
  const headers = ['X-Key: ${P}', ...(type === '' ? [] : [`Content-Type: ${type}`])];
  const seen = await received(body, { headers });
  expect([read(seen.body), seen.key]).toEqual([P, P]);
});

test('a secret outside a JSON string is a part of the document', async () => {
  expect((await received('{"p":${P}}', {}, '"a"')).body).toBe('{"p":"a"}');
});

test('encode_secrets: no sends a secret as entered', async () => {
  expect((await received('p=${P}', { encode_secrets: 'no' }, 'a%2Bb')).body).toBe('p=a%2Bb');
});
