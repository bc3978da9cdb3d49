import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command as Commander } from 'commander';
import { afterEach, expect, test, vi } from 'vitest';
import { ROUTES } from '@/agent/api/local/local-routes';
import { routeIndex } from '@/agent/api/local/route-index';
import { COMMANDS } from '@/agent/cli/command-list';
import { COMMON_OPTIONS } from '@/agent/cli/parse-command';
import * as collectorApi from '@/agent/collectors/define-collector';
import * as shapeApi from '@/agent/collectors/shape';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import { generatorSchema } from '@/agent/compliance/generators/read-generator';
import { AUDIT_ONLY } from '@/agent/compliance/safeguards/allowlist';
import { settings } from '@/agent/config/config';
import { RENAMED_SETTINGS } from '@/agent/config/original-settings';
import { settingsFromEnvironment } from '@/agent/config/settings-from-environment';
import * as handlerApi from '@/agent/packs/define-handler';
import { readEnvironment } from '@/agent/platform/env';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { packManifest } from '@/common/base/pack';
import { parameterDefinition } from '@/common/base/parameter';
import { FUNCTIONS } from '@/common/expression/function-table';
import * as functionApi from '@/common/expression/pack-function';
import { dashboardDefinition } from '@/common/metrics/dashboard';
import { serverDashboard, targetPanel } from '@/common/metrics/dashboard-view';
import { monitorDefinition } from '@/common/monitoring/monitor';
import { watch } from '@/common/monitoring/watch';
import { systemClock } from '@/common/node/system-clock';
import { packRecording } from '@/common/packs/pack-recording';
import { overridesFile } from '@/common/packs/parameters/parameter-overrides';
import { AUTH_PATHS } from '@/server/access/auth/auth-paths';
import { createCliOutput } from '@/server/cli/cli-output';
import { readCliEnvironment } from '@/server/cli/env';
import { runServerProgram } from '@/server/cli/program';
import { serverConfig } from '@/server/env';
import { configSchema } from '@/server/provisioning/config-schema';
import nextConfig from '../../next.config';
import { schemaPaths, zodPaths } from './support/field-paths';
import { CURRENT } from './support/paths';
import type { Untyped } from './support/processes';
import { publicTypePaths } from './support/public-types';
import { expectNothingRemoved, missingFrom, released } from './support/snapshot';

afterEach(() => vi.restoreAllMocks());

test('a snapshot rejects a removal and accepts an addition', () => {
  const pages = released('pages');
  expect(missingFrom('pages', [...pages, '/new'])).toEqual([]);
  const removed = ['/login', '/monitors'];
  expect(
    missingFrom(
      'pages',
      pages.filter((page) => !removed.includes(page)),
    ),
  ).toEqual(removed);
});

test('tRPC procedures, their fields and enum values', () => {
  // tests/server/api/openapi compares this file with the router.
  const document = JSON.parse(
    readFileSync(join(CURRENT, 'server/api/openapi/openapi.json'), 'utf8'),
  );
  const body = (part: Untyped) => part?.content['application/json'].schema.properties;
  const entries = (kind: string, name: string, input: Untyped, output: Untyped) => [
    `${name} ${kind}`,
    ...schemaPaths(`${name} input`, input, document),
    ...schemaPaths(`${name} output`, output, document),
  ];
  const calls = Object.values<Untyped>(document.paths).flatMap(({ get, post }) => {
    const { operationId, requestBody, parameters, responses } = get ?? post;
    const input = body(requestBody ?? parameters?.[0])?.json;
    return entries(
      get ? 'query' : 'mutation',
      operationId,
      input,
      body(responses[200]).result.properties.data.properties.json,
    );
  });
  const subscriptions = Object.entries<Untyped>(document['x-subscriptions']).flatMap(
    ([name, { input, output }]) => entries('subscription', name, input, output),
  );
  expectNothingRemoved('procedures', [...calls, ...subscriptions]);
});

test('client exports and the pack API', () => {
  const script =
    "import('opsbro/client').then((client) => console.log(JSON.stringify(Object.keys(client))))";
  const client: string[] = JSON.parse(
    execFileSync(process.execPath, ['-e', script], { cwd: CURRENT, encoding: 'utf8' }),
  );
  const helpers = Object.keys({ ...collectorApi, ...shapeApi, ...handlerApi, ...functionApi });
  expectNothingRemoved('code-api', [
    ...client.map((name) => `client export ${name}`),
    ...helpers.map((name) => `pack export ${name}`),
    ...publicTypePaths(),
  ]);
});

test('dashboard pages', async () => {
  const pages = readdirSync(join(CURRENT, 'app'), { recursive: true, encoding: 'utf8' })
    .map((file) => file.split(/[/\\]/))
    .filter((parts) => /^(page|route)\.tsx?$/.test(parts.at(-1) ?? ''))
    .map((parts) => parts.slice(0, -1).filter((part) => !part.startsWith('(')))
    .map((parts) => `/${parts.join('/').replace(/\[\w+\]/g, '*')}`);
  const redirects = (await nextConfig.redirects?.()) ?? [];
  const pageOf = (pattern: string): string =>
    pattern.replace(/:\w+(\(.*\))?/g, '*').replace(/\?.*/, '');
  const moved = redirects.filter(({ destination }) => pages.includes(pageOf(destination)));
  expectNothingRemoved('pages', [...pages, ...moved.map(({ source }) => pageOf(source))]);
});

test('authentication routes', () => {
  expectNothingRemoved(
    'auth-routes',
    [...AUTH_PATHS].map(([path, method]) => `${method} ${path}`),
  );
});

test('local API routes', () => {
  const routed = released('local-routes').filter((entry) => {
    const [method, path = ''] = entry.split(' ');
    return ROUTES.some((route) => route.method === method && route.path.test(path));
  });
  const listed = routeIndex(ROUTES).map(({ method, uri }) => ({
    method,
    path: uri.replaceAll(':name', 'name'),
  }));
  const callable = listed.filter(({ path }) => ROUTES.some((route) => route.path.test(path)));
  expectNothingRemoved('local-routes', [
    ...routed,
    ...callable.map(({ method, path }) => `${method} ${path}`),
  ]);
});

test('agent commands, flags and arguments', async () => {
  const flags = (path: string, options: object) =>
    Object.entries(options).flatMap(([name, schema]) =>
      zodPaths(`${path} --${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`, schema),
    );
  const entries = flags('*', COMMON_OPTIONS);
  for (const [path, load] of Object.entries(COMMANDS)) {
    const { default: command } = await load();
    const positional = Object.values(command.arguments).flatMap((schema, index) =>
      zodPaths(`${path} <${index + 1}>`, schema),
    );
    entries.push(path, ...flags(path, command.options), ...positional);
  }
  expectNothingRemoved('agent-commands', entries);
});

test('server commands, flags and arguments', async () => {
  // The parser also knows hidden aliases, which the help text omits.
  const parse = vi.spyOn(Commander.prototype, 'parseAsync').mockReturnThis();
  await runServerProgram(['--help'], {
    out: createCliOutput(),
    environment: readCliEnvironment(),
    projectDirectory: CURRENT,
    clock: systemClock,
  });
  const walk = (path: string, command: Commander): string[] => [
    path,
    ...command.options.flatMap(({ short, long }) =>
      [short, long].filter(Boolean).map((flag) => `${path} ${flag}`),
    ),
    ...command.registeredArguments.map((_, index) => `${path} <${index + 1}>`),
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((name) => walk(`${path} ${name}`, child)),
    ),
  ];
  expectNothingRemoved('server-commands', walk('server', parse.mock.contexts[0] as Commander));
});

test('flags and environment variables of npm start', () => {
  const help = execFileSync('npm', ['start', '--silent', '--', '--help'], {
    cwd: CURRENT,
    encoding: 'utf8',
  });
  expectNothingRemoved('launcher', help.match(/--[a-z-]+|OPSBRO_\w+/g) ?? []);
});

test('YAML keys, rule types and channel fields', () => {
  const rules = RULE_TYPES.flatMap(({ name, originalName = name, parameters }) => [
    `rule ${originalName}`,
    ...zodPaths(`rule ${name}`, parameters),
  ]);
  const channels = Object.values(CHANNEL_KINDS).flatMap(({ name, fields, schemes }) => [
    ...fields.map((field) => `channel ${name}.${field.name}`),
    ...schemes.map((scheme) => `channel ${name} ${scheme}://`),
  ]);
  expectNothingRemoved('yaml-keys', [
    ...zodPaths('agent', settings),
    ...zodPaths('pack', packManifest),
    ...zodPaths('parameter', parameterDefinition),
    ...zodPaths('monitor', monitorDefinition),
    ...zodPaths('watch', watch),
    ...zodPaths('parameter overrides', overridesFile),
    ...zodPaths('server config', configSchema),
    ...[...RENAMED_SETTINGS.keys()].map((key) => `agent.${key}`),
    ...zodPaths('recording', packRecording),
    ...zodPaths('generator', generatorSchema(undefined)),
    ...zodPaths('legacy generator', generatorSchema('generator')),
    ...zodPaths('dashboard panels', dashboardDefinition.shape.panels),
    ...zodPaths('server dashboard', serverDashboard),
    ...zodPaths('server dashboard panel', targetPanel),
    ...Object.keys(AUDIT_ONLY).map((key) => `ceiling.${key}`),
    ...rules,
    ...channels,
  ]);
});

test('expression functions and their parameters', () => {
  expectNothingRemoved(
    'functions',
    FUNCTIONS.flatMap(({ name, parameters }) => [
      name,
      ...parameters.map((parameter, index) => `${name} <${index + 1}> ${parameter.name}`),
    ]),
  );
});

test('agent environment variables', () => {
  const read = released('agent-variables').filter((name) => {
    const opsbro = { [name.replace('OPSBRO_', '')]: 'probe' };
    return JSON.stringify(settingsFromEnvironment({ ...readEnvironment(), opsbro })).includes(
      'probe',
    );
  });
  expectNothingRemoved('agent-variables', read);
});

test('server environment variables', () => {
  // Some variables are ignored without a URL. The configuration is parsed, never used.
  const base = {
    OPSBRO_FORWARD_WRITE: 'https://metrics.invalid/',
    OPSBRO_VICTORIAMETRICS: 'https://victoria.invalid/',
  };
  // A warning about an unknown variable is no sign that it is read.
  const configOf = (variables: Record<string, string>) =>
    JSON.stringify({ ...serverConfig({ ...base, ...variables }), warnings: [] });
  const unchanged = configOf({});
  const read = released('server-variables').filter((name) => {
    try {
      return configOf({ [name]: 'probe' }) !== unchanged;
    } catch {
      // A variable that is validated is still read.
      return true;
    }
  });
  expectNothingRemoved('server-variables', read);
});
