import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { nodeSettingsPath, saveNodeSettings } from '@/agent/packs/node-settings-file';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { packLocations, pushedDirectory } from '@/agent/packs/pack-locations';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { packDescriptorOf } from '@/agent/reporting/pack-descriptor';

const OVERRIDES = 'pushed/global/packs/redis/parameter-overrides.yaml';
const ZONE = 'pushed/zone/packs/redis/parameters.yaml';
const LOCAL = 'local/redis/parameters.yaml';
const PASSWORD = { segments: ['password'] };
const SECRET = {
  ...{
    pack: 'redis',
    name: 'password',
    scope: 'group:a',
    value: 'hunter2',
    problem: '',
    keepsValue: false,
  },
  destinations: [{ values: { host: '"127.0.0.1"', port: '6379' }, references: {} }],
};

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-parameters-'));
  for (const file of ['pack.yaml', 'parameters.yaml'])
    cpSync(`packs/redis/${file}`, join(root, 'core/redis', file));
  receive(SECRET);
});
afterEach(() => rmSync(root, { recursive: true }));

function receive(...secrets) {
  saveNodeSettings(nodeSettingsPath(pushedDirectory(root)), {
    id: 'id',
    name: 'db-1',
    groups: ['a', 'b'],
    secrets,
  });
}

function load(path = LOCAL, text = '') {
  mkdirSync(dirname(join(root, 'packs', path)), { recursive: true });
  writeFileSync(join(root, 'packs', path), text);
  const places = packLocations({ dataDirectory: root, packsDirectory: join(root, 'core') });
  const {
    packs: [pack],
    faults,
  } = loadPackTree({ places, memory: new LastGoodCache(), validators: {} });
  return { ...collectorParameters(pack), pack, faults };
}

test('the host overrides the node, its groups and the zone, in that order', () => {
  const groups = 'groups: { b: { port: 3 }, a: { port: 2 }, c: { port: 9 } }';
  const steps = [
    [ZONE, 'port: 1'],
    [OVERRIDES, groups],
    [OVERRIDES, `nodes: { db-1: { port: 4 } }\n${groups}`],
    [LOCAL, 'port: 5'],
  ];
  expect(steps.map((step) => load(...step).whole('port'))).toEqual([1, 3, 4, 5]);
});

test("an error in another node's values is reported with its line", () => {
  expect(load(OVERRIDES, 'nodes:\n  db-2:\n    prot: 1').faults[0]?.message).toMatch(
    /yaml:3:.*did you mean port/,
  );
});

test.each([
  [ZONE, 'host: other.example'],
  [OVERRIDES, 'groups: { b: { port: 1 } }'],
  [ZONE, 'port: 1\npassword: { type: string, default: "", help: x, secret: true, bound_to: [] }'],
])('without the server, the agent withholds a secret that %s redirects', (path, text) => {
  expect(() => load(path, text).text('password')).toThrow('withheld');
});

test('a secret is not reported when redefined, and only the host can redirect it', () => {
  const { pack } = load(ZONE, 'password: { type: string, default: "", help: x }');
  expect(JSON.stringify(packDescriptorOf(pack))).not.toContain('hunter2');
  expect(load(LOCAL, 'port: 1').text('password')).toBe('hunter2');
  receive(SECRET, { ...SECRET, name: 'host', value: 'other.example' });
  expect(() => load().text('password')).toThrow('withheld');
});

test.each([
  ['as a plain string', LOCAL, 'type: string, default: ""'],
  ['with secret: false', LOCAL, 'type: string, default: "", secret: false'],
  ['as a number', LOCAL, 'type: int, default: 1'],
  ['with choices', LOCAL, 'type: string, default: a, choices: [a]'],
  ['as a list', LOCAL, 'type: strings, default: []'],
  ['as a mapping', LOCAL, 'type: mapping, default: {}'],
  ['above the value', 'global/redis/parameters.yaml', 'type: string, default: ""'],
])('a password of the host stays secret if a deployment redefines it %s', (_, path, keys) => {
  receive();
  load(path, 'password: swordfish');
  const { pack, faults } = load(ZONE, `password: { ${keys}, help: x }`);
  expect(JSON.stringify([packDescriptorOf(pack), faults])).not.toContain('swordfish');
  expect(JSON.stringify(parameterScope(pack).lookup(PASSWORD))).not.toContain('swordfish');
});

test('a deployment can make its own value public, and the host its own', () => {
  receive();
  const definition = (value: string) => `password: { type: string, default: ${value}, help: x }`;
  expect(parameterScope(load(ZONE, definition('one')).pack).lookup(PASSWORD)).toBe('one');
  expect(load(LOCAL, 'password: two').text('password')).toBe('two');
  expect(parameterScope(load(LOCAL, definition('three')).pack).lookup(PASSWORD)).toBe('three');
});

test('a server that cannot decrypt a secret does not delete it from the node', () => {
  const unreadable = { ...SECRET, value: null, keepsValue: true, problem: 'cannot decrypt' };
  receive(unreadable);
  expect(load().text('password')).toBe('hunter2');
  receive();
  expect(load().text('password')).toBe('');
  receive(unreadable);
  expect(() => load().text('password')).toThrow('cannot decrypt');
});
