import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { COMMUNITY, hasSnmpTools, type SnmpAgent, startSwitch } from '../../support/snmp-agents';
import { runHere } from './run-here';

describe.skipIf(!hasSnmpTools)('devices test', () => {
  let device: SnmpAgent;
  let directory: string;
  const at = (name: string) => join(directory, name);
  /** Without built-in packs, which take most of the time to load. */
  const run = (...words: string[]) =>
    runHere(['devices', 'test', ...words, '--data', directory], at('core'));
  const poll = (...words: string[]) =>
    run(device.address, '--community-file', at('community'), '--json', ...words);

  beforeAll(async () => {
    const supply = ['6.1.1 octet_str Black', '8.1.1 integer 200', '9.1.1 integer 10'];
    device = await startSwitch(
      ['Gi1'],
      supply.map((line) => `1.3.6.1.2.1.43.11.1.1.${line}`),
    );
    directory = mkdtempSync(join(tmpdir(), 'opsbro-devices-'));
    for (const folder of ['core', 'own/own/devices']) mkdirSync(at(folder), { recursive: true });
    writeFileSync(at('own/own/pack.yaml'), 'name: own\nversion: 1.0.0\nsummary: Own\n');
    writeFileSync(at('community'), `\uFEFF${COMMUNITY}\r\n`);
  });

  afterAll(async () => {
    await device?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  test("prints the name, the interfaces and the items of the guide's profile", async () => {
    const folder = join(process.cwd(), 'examples/packs');
    const profile = readFileSync(join(folder, 'printers/devices/supplies.yaml'), 'utf8');
    writeFileSync(at('own/own/devices/x.yaml'), profile);
    const { code, stdout } = await poll('--folder', at('own'));
    expect([code, JSON.parse(stdout)]).toMatchObject([
      0,
      {
        name: 'switch-1',
        interfaces: [{ name: 'Gi1', status: 'up', speedMbps: 1_000, inBytes: 1_000 }],
        items: [{ state: 'warning', output: 'Black is at 5 %', metrics: { supply_percent: 5 } }],
      },
    ]);
  });

  test.each([
    ['columns: {a: sysUpTime.0}', 'x.yaml:2:11: columns.a: expected a numeric OID'],
    ['columns: {a: 1.3.6}', 'expected metrics, critical_if or warning_if'],
    ['colums: {a: 1.3.6}', 'did you mean columns'],
    [
      'columns: {load: 1.3.6}\nwarning_if: "{{item.laod}} > 1"',
      'x.yaml:3:1: warning_if: no column laod',
    ],
    ['columns: {a: 1.3.6}\nmetrics: {m: {value: "1 +"}}', 'metrics.m.value:'],
  ])('reports the invalid profile %j', async (text, error) => {
    writeFileSync(at('own/own/devices/x.yaml'), `summary: X\n${text}\n`);
    const { code, stderr } = await poll('--folder', at('own'));
    expect([code, stderr]).toEqual([1, expect.stringContaining(error)]);
  });

  test.each([
    [['127.0.0.1:9'], 'Use either --community-file'],
    [['127.0.0.1:9', '--community-file', 'absent'], 'Cannot read'],
    [['127.0.0.0/30'], 'expected one host name or IP address'],
  ])('rejects %j', async (words, error) => {
    const { code, stderr } = await run(...words);
    expect(stderr).toContain(error);
    expect(code).not.toBe(0);
  });
});
