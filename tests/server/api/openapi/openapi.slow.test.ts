import { readFileSync } from 'node:fs';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Ajv2020 } from 'ajv/dist/2020';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openApiFiles } from '@/scripts/api/openapi-text';
import { appRouter } from '@/server/api/app-router';
import document from '@/server/api/openapi/openapi.json';
import { apiToken } from '../../../support/api-token';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

test('the committed document matches the router', () => {
  for (const [path, text] of Object.entries(openApiFiles(process.cwd()))) {
    expect(text, 'npm run openapi writes it anew').toBe(readFileSync(path, 'utf8'));
  }
});

test('the document is valid OpenAPI 3.1', async () => {
  expect(await new Validator().validate(structuredClone(document))).toEqual({ valid: true });
});

test('every procedure is in it, under its own name', () => {
  const calls = Object.keys(document.paths).map((path) => path.replace('/api/trpc/', ''));
  const described = [...calls, ...Object.keys(document['x-subscriptions'])];
  expect(described.sort()).toEqual(Object.keys(appRouter._def.procedures).sort());
});

describe('a client based only on the document', () => {
  let server: TestServer;
  let token: string;
  beforeAll(async () => {
    server = await startTestServer();
    await addNodes(server, [{ id: 'a' }, { id: 'b' }], Date.now());
    token = await apiToken(server, ['*:read', 'nodes:write']);
  });
  afterAll(() => server[Symbol.asyncDispose]());

  // Validate responses against the document. Formats are only informative.
  const ajv = new Ajv2020({ strict: false, validateFormats: false });
  ajv.addSchema(document, 'openapi');

  type Path = keyof typeof document.paths;

  async function call(path: Path, input: unknown, authorization = `Bearer ${token}`) {
    const isQuery = 'get' in document.paths[path];
    const words = JSON.stringify({ json: input });
    const search = isQuery && input !== undefined ? `?input=${encodeURIComponent(words)}` : '';
    const response = await fetch(`${server.url}${path}${search}`, {
      headers: { authorization, 'content-type': 'application/json' },
      ...(isQuery ? {} : { method: 'POST', body: words }),
    });
    const kind = response.ok ? '200' : 'default';
    const verb = isQuery ? 'get' : 'post';
    const at = `${path.replaceAll('/', '~1')}/${verb}/responses/${kind}/content`;
    const body: unknown = await response.json();
    const isDescribed = ajv.validate(`openapi#/paths/${at}/application~1json/schema`, body);
    expect(isDescribed, ajv.errorsText()).toBe(true);
    return { status: response.status, body };
  }

  test.each<[Path, unknown]>([
    ['/api/trpc/nodes.list', { query: 'a', pageSize: 10 }],
    ['/api/trpc/nodes.overview', undefined],
    ['/api/trpc/nodes.find', { nodeId: 'b' }],
    ['/api/trpc/timeline.list', {}],
    ['/api/trpc/health.server', undefined],
    ['/api/trpc/auth.me', undefined],
    ['/api/trpc/metrics.rows', { nodeId: 'a' }],
  ])('queries %s and gets the documented response', async (path, input) => {
    expect(await call(path, input)).toMatchObject({ status: 200, body: { result: {} } });
  });

  test('changes a node as described', async () => {
    const edit = { nodeId: 'a', displayName: 'Anna', groups: ['x'], collectorIntervalsMs: {} };
    const { body } = await call('/api/trpc/nodes.edit', edit);
    expect(body).toMatchObject({ result: { data: { json: { name: 'Anna' } } } });
  });

  test.each<[Path, unknown, number]>([
    ['/api/trpc/nodes.find', { nodeId: 'zzz' }, 404],
    ['/api/trpc/nodes.find', { wrong: 1 }, 400],
    ['/api/trpc/tokens.revoke', { tokenId: 'x' }, 403],
  ])('is refused by %s with %j as described: %i', async (path, input, status) => {
    expect(await call(path, input)).toMatchObject({ status, body: { error: {} } });
  });

  test('gets an error for an invalid token', async () => {
    const { status } = await call('/api/trpc/nodes.overview', undefined, `Bearer ${token}x`);
    expect(status).toBe(401);
  });

  test('can fetch the document from the server', async () => {
    const response = await fetch(`${server.url}/api/openapi.json`);
    expect(response.headers.get('content-type')).toContain('application/json');
    expect(await response.json()).toEqual(document);
  });
});
