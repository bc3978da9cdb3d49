import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import { createSystemHost } from '@/agent/collectors/system-host';
import { parseStatuses } from '@/common/monitoring/probe-expectations';
import { systemClock } from '@/common/node/system-clock';
import http from '@/packs/http/collectors/http';
import { readHttpTargets } from '@/packs/http/http-targets';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { makeCertificate } from '../../support/test-certificate';

const machine = createSystemHost(systemClock);
const context = { host: machine, parameters: packParameters('http') };

interface Told {
  readonly targets: Readonly<Record<string, Record<string, unknown>>>;
  readonly down: readonly string[];
  readonly slow: readonly string[];
}

async function probe(...targets: string[]): Promise<Told> {
  const outcome = await collectWith(packParameters('http', { targets }), http, machine);
  if (outcome.kind !== 'data') throw new Error(outcome.reason);
  flatten('http', http.shape, outcome.data);
  return outcome.data as Told;
}

async function listening(server: Server) {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    port,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
      await once(server, 'close');
    },
  };
}

const serving = (serve: RequestListener) => listening(createServer(serve));

const site: RequestListener = (request, response) => {
  if (request.url === '/moved') {
    response.writeHead(302, { location: '/ok' }).end();
  } else if (request.url === '/round') {
    response.writeHead(302, { location: '/round' }).end();
  } else if (request.url === '/missing') {
    response.writeHead(404).end('no such page');
  } else if (request.url?.startsWith('/endless')) {
    const more = () => {
      while (response.write('x'.repeat(65_536)));
    };
    response.on('drain', more);
    more();
  } else if (request.url !== '/silent') {
    response.end('all is well');
  }
};

describe('http', () => {
  test('reports the duration of each request phase', async () => {
    await using server = await serving(site);
    const told = await probe(
      `http://localhost:${server.port}/ok?token=hush expect=200 contains="is well"`,
    );
    expect(told).toEqual({
      targets: {
        [`localhost:${server.port}/ok`]: {
          ...{ up: 1, status: 200, size_bytes: 11, address: '127.0.0.1' },
          ...{ problem: undefined, tls_ms: undefined },
          dns_ms: expect.any(Number),
          connect_ms: expect.any(Number),
          first_byte_ms: expect.any(Number),
          total_ms: expect.any(Number),
        },
      },
      ...{ down: [], slow: [] },
      availability: [
        {
          name: `localhost:${server.port}/ok`,
          state: 'ok',
          text: expect.stringMatching(/\/ok is up$/),
        },
      ],
      speed: [
        {
          name: `localhost:${server.port}/ok`,
          state: 'ok',
          text: expect.stringMatching(/\/ok is not slow$/),
        },
      ],
    });
    expect(JSON.stringify(told)).not.toContain('hush');
  });

  test.each([
    ['/missing', /returned HTTP 404\)$/],
    ['/ok expect=301', /returned HTTP 200\)$/],
    ['/ok contains=broken', /the response \(11 bytes\) does not contain "broken"\)$/],
    ['/silent timeout=100ms', /timed out\)$/],
    ['/round follow=2', /too many redirects/],
  ])('%s is down, with the reason', async (words, reason) => {
    await using server = await serving(site);
    const { down, targets } = await probe(`http://127.0.0.1:${server.port}${words} name=shop`);
    expect(targets.shop).toMatchObject({ up: 0 });
    expect(down).toEqual([expect.stringMatching(reason)]);
  });

  test('follows redirects only if configured', async () => {
    await using server = await serving(site);
    const asked: string[] = [];
    const elsewhere: RequestListener = (request, response) => {
      asked.push(request.url ?? '');
      response.end('elsewhere');
    };
    await using other = await serving(elsewhere);
    await using offline = await serving((_, response) =>
      response.writeHead(301, { location: `http://127.0.0.1:${other.port}/x` }).end(),
    );
    const { targets } = await probe(
      `http://127.0.0.1:${server.port}/moved name=stay`,
      `http://127.0.0.1:${server.port}/moved name=go follow=1 expect=200 contains=well`,
      `http://127.0.0.1:${offline.port}/ name=away`,
    );
    expect(targets.stay).toMatchObject({ up: 1, status: 302 });
    expect(targets.go).toMatchObject({ up: 1, status: 200 });
    expect(targets.away).toMatchObject({ up: 1, status: 301 });
    expect(asked).toEqual([]);
  });

  test('reads one megabyte of an endless response', async () => {
    await using server = await serving(site);
    const { targets } = await probe(`http://127.0.0.1:${server.port}/endless name=endless`);
    expect(targets.endless).toMatchObject({ up: 1 });
    expect(targets.endless?.size_bytes).toBeLessThan(1_048_576 + 65_537);
  });

  test('a down target does not affect others', async () => {
    await using server = await serving(site);
    const { targets, down } = await probe(
      'http://127.0.0.1:1/ name=gone',
      `http://127.0.0.1:${server.port}/ok name=here`,
    );
    expect(targets).toMatchObject({ gone: { up: 0 }, here: { up: 1 } });
    expect(down).toEqual(['gone (cannot connect to http://127.0.0.1:1/: connection refused)']);
  });

  test('reports an untrusted certificate unless verification is disabled', async () => {
    const validFromMs = Date.now() - 1_000;
    const order = { name: 'localhost', validFromMs, validToMs: validFromMs + 86_400_000 };
    const { cert, key } = await makeCertificate(order);
    await using server = await listening(createTlsServer({ cert, key }, site));
    const url = `https://localhost:${server.port}/ok`;
    const { targets, down } = await probe(`${url} name=strict`, `${url} name=any verify=no`);
    expect(targets.strict).toMatchObject({ up: 0 });
    expect(down).toEqual([expect.stringMatching(/^strict \(.*its certificate is not trusted\)$/)]);
    expect(targets.any).toMatchObject({ up: 1, status: 200, tls_ms: expect.any(Number) });
  });

  test('names slow targets with their durations', async () => {
    await using server = await serving((_, response) => {
      setTimeout(() => response.end('late'), 60);
    });
    const { slow, down } = await probe(`http://127.0.0.1:${server.port}/ name=shop slow=50ms`);
    expect(down).toEqual([]);
    expect(slow).toEqual([expect.stringMatching(/^shop \(\d+ ms, 50 ms or more\)$/)]);
  });

  test('sends nothing without a target', async () => {
    const outcome = await collectWith(packParameters('http'), http, hostWith({}));
    expect(outcome).toMatchObject({ kind: 'not-eligible' });
  });
});

describe('a target of http', () => {
  test.each([
    ['shop.example', /expected a URL such as https:/],
    ['ftp://shop.example/', /expected a URL/],
    ['https://me:hush@shop.example/', /must not contain credentials/],
    ['https://shop/ expect=6xx', /expect=6xx: expected status codes such as/],
    ['https://shop/ expect=300-200', /expected status codes/],
    ['https://shop/ follow=many', /follow=many: expected yes or no/],
    ['https://shop/ follow=21', /follow=21: expected a whole number from 1 to 20/],
    ['https://shop/ verify=maybe', /expected yes or no/],
    ['https://shop/ timeout=1h', /at most 60s/],
  ])('%s is refused', (text, sentence) => {
    expect(() => readHttpTargets([text], 0, context)).toThrow(sentence);
    expect(() => readHttpTargets([text], 0, context)).toThrow(
      /^The parameter http\.targets, target 1 /,
    );
  });

  test('is named by host and path, without the query', () => {
    const names = readHttpTargets(
      ['https://a.example/?q=1', 'http://b.example:81/x/y?z=1'],
      0,
      context,
    );
    expect(names.map(({ name }) => name)).toEqual(['a.example', 'b.example:81/x/y']);
  });

  test.each([
    ['200', 200, true],
    ['200', 201, false],
    ['200-299', 299, true],
    ['200,204,301-302', 302, true],
    ['200,204,301-302', 300, false],
  ])('that expects %s: %i is %s', (text, status, isExpected) => {
    expect(parseStatuses(text)?.(status)).toBe(isExpected);
  });
});

test.each([
  ['plain HTTP', undefined, 'it does not use TLS on this port'],
  [
    'an old version',
    { minVersion: 'TLSv1', maxVersion: 'TLSv1.1' },
    'it supports no common TLS version',
  ],
  ['a client certificate', { requestCert: true }, 'it requires a valid client certificate'],
  [
    'no common cipher',
    { maxVersion: 'TLSv1.2', ciphers: 'PSK-AES128-CBC-SHA' },
    'it rejected the TLS handshake',
  ],
  ['no certificate', { cert: undefined, key: undefined }, 'it rejected the TLS handshake'],
])('a TLS failure is reported in plain words: %s', async (_, options, words) => {
  const nowMs = Date.now();
  const pair = await makeCertificate({
    name: 'localhost',
    validFromMs: nowMs,
    validToMs: nowMs + 60_000,
  });
  await using server = await listening(
    options ? createTlsServer({ ...pair, ...options }, site) : createServer(site),
  );
  const { targets } = await probe(`https://localhost:${server.port}/ok name=shop verify=no`);
  expect(targets.shop.problem).toMatch(new RegExp(`: ${words}$`));
});
