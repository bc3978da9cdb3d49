import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { appRouter, createCaller } from '@/server/api/app-router';
import { consolePath } from '@/server/api/console/console-path';
import { callConsole } from '@/server/api/console/console-request';
import { openConsoleServer } from '@/server/api/console/console-server';
import { nodeRefFields } from '@/server/platform/trpc/node-refs';
import { quietLog } from '../../support/test-database';
import {
  actorFor,
  admin,
  startTestServer,
  type TestServer,
  viewer,
} from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';
import { proceduresOf } from '../roles-rig';
import { databaseWorkOf } from './summary/database-work';

const idOf = (letter: string): string => letter.repeat(26);
const WEB = idOf('w');
const LONG_NAME = `Bob's café ${'x'.repeat(100)}`;

let server: TestServer;
let api: ReturnType<TestServer['as']>;
beforeAll(async () => {
  server = await startTestServer();
  api = server.as(admin);
  const nodes = [
    { id: WEB, name: 'web-1', hostname: 'web-1.example.org' },
    { id: idOf('a'), name: 'twin' },
    { id: idOf('b'), name: 'Twin' },
    { id: idOf('c'), name: 'productiondatabaseserveraa', hostname: 'web-1' },
    { id: idOf('d'), name: WEB },
    { id: idOf('e'), name: LONG_NAME },
    { id: idOf('m'), name: 'monitors' },
  ];
  await addNodes(server, nodes, Date.now());
});
afterAll(() => server[Symbol.asyncDispose]());

describe('every procedure', () => {
  /** These accept names themselves, because pack files, devices and patch runs store them. */
  const OWN_LOOKUP = [
    'devices.save nodes',
    'devices.test nodes',
    'monitors.save definition.nodes',
    'monitors.test definition.nodes',
    'packs.saveWatch definition.nodes',
    'packs.setThresholds scope.nodeId',
    'patches.host node',
    'patches.release node',
    'patches.retry node',
  ];
  const NOT_NODES = ['routes.order ids'];

  /** Reads the JSON Schema, so it also finds what `nodeRefFields` cannot reach. */
  function fieldsAboutNodes(schema: unknown, path: string[] = []): string[] {
    if (typeof schema !== 'object' || schema === null) return [];
    const { properties = {}, ...rest } = schema as z.core.JSONSchema.JSONSchema;
    if (rest.enum || ['boolean', 'number', 'integer'].includes(String(rest.type))) return [];
    const isNode =
      /node|host(s|Ids?)?$|device|^ids$/i.test(path.at(-1) ?? '') ||
      rest.description?.startsWith('A node ID');
    if (isNode) return [path.join('.')];
    return [
      ...Object.entries(properties).flatMap(([key, one]) => fieldsAboutNodes(one, [...path, key])),
      ...Object.values(rest).flatMap((one) => fieldsAboutNodes(one, path)),
    ];
  }

  const inputs = proceduresOf(appRouter).flatMap(([name, { _def }]) =>
    _def.inputs.map((schema) => ({ name, schema: schema as z.ZodType })),
  );
  const declared = inputs.flatMap(({ name, schema }) =>
    nodeRefFields(schema).map((field) => ({ name, schema, ...field })),
  );

  test('declares its node fields with a schema of node-ref.ts', () => {
    const found = inputs.flatMap(({ name, schema }) =>
      fieldsAboutNodes(z.toJSONSchema(schema, { io: 'input' })).map((path) => `${name} ${path}`),
    );
    const resolved = declared.map(({ name, path }) => `${name} ${path.join('.')}`);
    expect(new Set(found.filter((one) => !resolved.includes(one)))).toEqual(
      new Set([...OWN_LOOKUP, ...NOT_NODES]),
    );
  });

  /** Values for the fields whose JSON Schema does not suggest a valid one. */
  const VALUES: Record<string, unknown> = { incidentId: '1', toMs: 1_000, address: '127.0.0.1' };
  const MORE: Record<string, object> = {
    'enrolment.resolveConflict': { duplicateId: '0123456789abcdef' },
    'enrolment.settle': { duplicateId: '0123456789abcdef' },
    'packs.createCheck': { path: ['memory', 'used'], critical: 1 },
    'packs.explain': { scope: 'global', changes: [], path: 'shop/checks/load.yaml' },
    'silences.create': { duration: '1h' },
    'silences.preview': { duration: '1h' },
  };

  function scalar(schema: z.core.JSONSchema.JSONSchema): unknown {
    if (schema.description?.startsWith('A node ID')) return idOf('a');
    const plain = { string: 'abc', boolean: true }[String(schema.type)];
    return schema.const ?? schema.enum?.[0] ?? plain ?? Math.max(1, schema.minimum ?? 1);
  }

  /** A minimal input with `ref` at the path. */
  function sample(given: unknown, path: readonly string[] | undefined, ref: string): unknown {
    const schema = given as z.core.JSONSchema.JSONSchema;
    const [choice] = schema.anyOf ?? schema.oneOf ?? [];
    if (choice !== undefined) return sample(choice, path, ref);
    const length = path === undefined ? (schema.minItems ?? 0) : 1;
    if (schema.type === 'array')
      return Array.from({ length }, () => sample(schema.items, path, ref));
    if (path?.length === 0) return ref;
    return schema.type === 'object' ? sampleObject(schema, path, ref) : scalar(schema);
  }

  function sampleObject(
    schema: z.core.JSONSchema.JSONSchema,
    path: readonly string[] | undefined,
    ref: string,
  ): object {
    const keys = [...(schema.required ?? []), ...(path?.slice(0, 1) ?? [])];
    const valueAt = (key: string): unknown =>
      sample(schema.properties?.[key], key === path?.[0] ? path.slice(1) : undefined, ref);
    return Object.fromEntries(keys.map((key) => [key, VALUES[key] ?? valueAt(key)]));
  }

  /** Calls a procedure, and returns the arguments of its service call as JSON. */
  async function serviceArguments(name: string, input: unknown): Promise<string> {
    let received: string | undefined;
    const record = (...words: unknown[]): never => {
      received = JSON.stringify(words);
      throw new Error('The service was reached.');
    };
    const service: unknown = new Proxy(record, { get: () => service });
    const services = new Proxy(server.services, {
      get: (real, key) => (key === 'clock' || key === 'resolveNodeRefs' ? real[key] : service),
    });
    const actor = actorFor({ ...admin, grants: ['enforce', 'exec'] }, services.clock);
    const [area = '', verb = ''] = name.split('.');
    try {
      const caller = createCaller({ actor, address: '', services });
      await (await Reflect.get(caller, area)[verb](input)).next();
    } catch (error) {
      if (received === undefined) throw error;
    }
    return received ?? '';
  }

  test.each(declared)('$name resolves $path', async ({ name, schema, path, rule }) => {
    const call = (ref: string): Promise<string> => {
      const input = sample(
        z.toJSONSchema(schema, { io: 'input' }),
        path,
        (rule.prefix ?? '') + ref,
      );
      return serviceArguments(name, { ...Object(input), ...MORE[name] });
    };
    expect(await call('web-1')).toContain(WEB);
    expect(await call(LONG_NAME)).toContain(idOf('e'));
    expect(await call(idOf('z'))).toContain(idOf('z'));
    await expect(call('twin')).rejects.toMatchObject({
      code: 'BAD_REQUEST',
      message: `Several nodes are named twin. Use an ID: ${idOf('a')}, ${idOf('b')}.`,
    });
    const unknown = 'web-9'.padEnd((rule.unknownLengthMax ?? 0) + 1, '9');
    await expect(call(unknown)).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: `Node ${unknown} not found.`,
    });
  });
});

test.each([
  ['a name before a host name', 'web-1', WEB],
  ['a name in any case', 'WEB-1', WEB],
  ['a host name', 'web-1.example.org', WEB],
  ['an ID before a name', WEB, WEB],
  ['a name that looks like an ID', 'productiondatabaseserveraa', idOf('c')],
  ['a name that is also a sample source', 'monitors', idOf('m')],
])('a node is found by %s', async (_, nodeId, id) => {
  expect((await api.nodes.find({ nodeId })).id).toBe(id);
});

test('a name lists the same alerts as the ID', async () => {
  const labels = { alertname: 'QueueFull', instance: 'web-1.example.org:9100' };
  await api.alertmanager.receive({
    alerts: [{ status: 'firing', labels, startsAt: new Date().toISOString(), fingerprint: 'a1' }],
  });
  const alertsOf = async (nodeId: string) =>
    (await api.alerts.list({ nodeId })).rows.map(({ id }) => id);
  await expect.poll(() => alertsOf(WEB), { timeout: 10_000 }).toHaveLength(1);
  expect(await alertsOf('web-1')).toEqual(await alertsOf(WEB));
});

test.each(['web-1', 'web-9', 'twin'])(
  'a refused caller learns nothing about %s',
  async (nodeId) => {
    const [anonymous, reader] = [server.as(undefined), server.as(viewer)];
    await expect(anonymous.nodes.find({ nodeId })).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
    await expect(reader.nodes.remove({ nodeId })).rejects.toMatchObject({ code: 'FORBIDDEN' });
  },
);

test('the console socket resolves names', async () => {
  const opened = await openConsoleServer({ ...server, log: quietLog, setUpLink: async () => '' });
  onTestFinished(() => opened.close());
  const call = (nodeId: string) => {
    const input = encodeURIComponent(JSON.stringify({ json: { ids: [nodeId] } }));
    return callConsole(consolePath(server.directory), { path: `/trpc/nodes.list?input=${input}` });
  };
  expect(JSON.parse((await call('web-1')).body).result.data.json.rows).toMatchObject([{ id: WEB }]);
  expect((await call('web-9')).status).toBe(404);
});

test('a rename applies at once, and is audited with the ID', async () => {
  await addNodes(server, [{ id: idOf('r'), name: 'old' }], Date.now());
  await api.nodes.edit({ nodeId: 'old', displayName: 'new', groups: [], collectorIntervalsMs: {} });
  await expect(api.checks.onNode({ nodeId: 'old' })).rejects.toThrow('Node old not found.');
  const { entries } = await api.audit.list({ target: 'node:new' });
  expect(entries).toMatchObject([{ target: `node:${idOf('r')}` }]);
});

test('the ID of a removed node stays valid, and never selects a host of that name', async () => {
  const gone = idOf('g');
  await addNodes(server, [{ id: gone, name: 'gone' }], Date.now());
  await api.nodes.remove({ nodeId: 'gone' });
  await addNodes(server, [{ id: idOf('h'), name: gone }], Date.now());
  await expect(api.nodes.remove({ nodeId: gone })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect((await api.audit.list({ target: `node:${gone}` })).entries).toHaveLength(1);
  expect((await api.alerts.history({ nodeId: gone })).rows).toEqual([]);
  await expect(api.alerts.history({ nodeId: 'gone' })).rejects.toThrow('Node gone not found.');
});

test('a matcher stores each ID once, and warns about unknown nodes', async () => {
  const matcher = { nodeIds: ['web-1', WEB, idOf('z'), 'mail-9'] };
  const warnings = expect.arrayContaining(['Node mail-9 not found.']);
  const stored = [{ matcher: { nodeIds: [WEB, idOf('z'), 'mail-9'] } }];
  expect(await api.routes.save({ name: 'web', matcher, steps: [] })).toMatchObject({ warnings });
  expect(await api.routes.list()).toMatchObject(stored);
  const silence = await api.silences.create({ matcher, duration: '1h', reason: 'Upgrade' });
  expect(silence).toMatchObject({ warnings });
  expect(await api.silences.list()).toMatchObject(stored);
});

test('metric queries accept the IDs of other sample sources', async () => {
  await api.metrics.write({
    series: [{ labels: { __name__: 'jobs' }, samples: [[Date.now(), 1]] }],
  });
  expect(await api.metrics.rows({ nodeId: admin.id })).toHaveLength(1);
  const ids = ['monitors', 'rules', 'lines/shop'];
  expect(await server.services.resolveNodeRefs(ids, { prefersSource: true })).toEqual(ids);
});

test('an ID that was used before needs no additional statement', async () => {
  await api.collectors.list({ nodeId: WEB });
  expect(await databaseWorkOf(() => api.collectors.list({ nodeId: WEB }))).toEqual(
    await databaseWorkOf(() => server.services.collectors.list(WEB)),
  );
});

test.each(['node:web-9', 'node:twin'])('the parents of %s are an error', async (ref) => {
  await expect(api.parents.get({ ref })).rejects.toThrow(/web-9 not found|Several nodes/);
});
