import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { effectiveSettings } from '@/agent/config/effective-settings';
import type { ConfigFlags } from '@/agent/config/settings-from-flags';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-settings-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Parameter, value and source. */
function inForce(file: string, variables: Record<string, string> = {}, flags: ConfigFlags = {}) {
  writeFileSync(join(directory, 'agent.yaml'), file);
  const settings = effectiveSettings({
    environment: { opsbro: variables, noColor: false },
    flags: { data: directory, ...flags },
    currentDirectory: directory,
    packsDirectory: '/packs',
  });
  const rows = settings.map(({ parameter, value, source, place }) => [
    parameter,
    [value, source, place],
  ]);
  return Object.fromEntries(rows) as Readonly<Record<string, unknown>>;
}

test('unset settings show their defaults in configuration syntax', () => {
  expect(inForce('')).toEqual({
    dataDirectory: [directory, 'flag', 'the flag --data'],
    createMissingKey: [false, 'default', ''],
    server: [null, 'default', ''],
    serverKey: [null, 'default', ''],
    name: [null, 'default', ''],
    groups: [null, 'default', ''],
    zone: [null, 'default', ''],
    'gossip.enabled': [true, 'default', ''],
    'gossip.listen': [null, 'default', ''],
    'gossip.advertise': [null, 'default', ''],
    'gossip.seeds': [null, 'default', ''],
    'gossip.detect': [false, 'default', ''],
    'gossip.profile': ['lan', 'default', ''],
    'gossip.relay': ['auto', 'default', ''],
    'gossip.forgetAfter': ['3d', 'default', ''],
    'alerts.after': ['1m', 'default', ''],
    'alerts.channels': [null, 'default', ''],
    'alerts.routes': [null, 'default', ''],
    'alerts.programs': [null, 'default', ''],
    'slack.appToken': [null, 'default', ''],
    'slack.botToken': [null, 'default', ''],
    'slack.people': [null, 'default', ''],
    'slack.serverToken': [null, 'default', ''],
    'slack.api': [null, 'default', ''],
    'http.port': [null, 'default', ''],
    'http.address': [null, 'default', ''],
    'http.names': [null, 'default', ''],
    'http.tokenFile': [null, 'default', ''],
    'http.certificateFile': [null, 'default', ''],
    'http.keyFile': [null, 'default', ''],
    logLevel: ['info', 'default', ''],
    answers: ['all', 'default', ''],
    packs: ['/packs', 'default', ''],
    'outbox.maxBytes': ['64MiB', 'default', ''],
    'outbox.maxAge': ['7d', 'default', ''],
    'store.enabled': [true, 'default', ''],
    'store.maxBytes': ['128MiB', 'default', ''],
    'kv.writers': [null, 'default', ''],
    'packSync.enabled': [false, 'default', ''],
    'packSync.programs': [false, 'default', ''],
    'packSync.shareLocal': [false, 'default', ''],
    'packSync.globalKey': [null, 'default', ''],
    'upgrades.keys': [null, 'default', ''],
    'plugins.privileged': [null, 'default', ''],
    'updates.allow': [null, 'default', ''],
    'updates.refresh': [true, 'default', ''],
    'raft.enabled': [false, 'default', ''],
    'exec.allow': [null, 'default', ''],
    'exec.masterKeyFile': [null, 'default', ''],
    'logs.units': [null, 'default', ''],
    'logs.files': [null, 'default', ''],
    'logs.containers': [null, 'default', ''],
    'dns.enabled': [false, 'default', ''],
    'dns.address': ['127.0.0.1', 'default', ''],
    'dns.port': [6766, 'default', ''],
    'dns.domain': ['opsbro', 'default', ''],
    'dns.ttl': ['5s', 'default', ''],
    'dns.ports': [null, 'default', ''],
    'dns.ignoreChecks': [false, 'default', ''],
    'websocket.enabled': [false, 'default', ''],
    'websocket.address': ['127.0.0.1', 'default', ''],
    'websocket.port': [6769, 'default', ''],
    'websocket.origins': [null, 'default', ''],
    'websocket.tokenFile': [null, 'default', ''],
    'websocket.certificateFile': [null, 'default', ''],
    'websocket.keyFile': [null, 'default', ''],
    'nagios.enabled': [false, 'default', ''],
    'nagios.tool': ['nagios', 'default', ''],
    'nagios.directory': ['/etc/nagios4/conf.d/opsbro', 'default', ''],
    'nagios.commandFile': ['/var/lib/nagios4/rw/nagios.cmd', 'default', ''],
    'nagios.contactGroups': [null, 'default', ''],
    'nagios.reloadCommand': [null, 'default', ''],
    'nagios.interval': ['30s', 'default', ''],
  });
});

test('each setting comes from its highest-priority source and names it', () => {
  const file = 'name: file\nlogLevel: debug\noutbox:\n  maxAge: 2d\n  maxBytes: 5MB\n';
  const variables = { NAME: 'variable', OUTBOX_MAX_BYTES: '6MB' };
  const place = join(directory, 'agent.yaml');
  expect(inForce(file, variables, { name: 'flag' })).toMatchObject({
    name: ['flag', 'flag', 'the flag --name'],
    logLevel: ['debug', 'file', `${place} line 2`],
    'outbox.maxBytes': ['6MB', 'environment', 'the variable OPSBRO_OUTBOX_MAX_BYTES'],
    'outbox.maxAge': ['2d', 'file', `${place} line 4`],
  });
});

test('secrets are redacted to their destination or presence', () => {
  const file =
    'alerts:\n  channels: { ops: "ntfy://user:hunter22@ntfy.example/ops" }\nslack: { appToken: xapp-1-hunter22, botToken: xoxb-hunter22 }\n';
  const settings = inForce(file);
  expect(JSON.stringify(settings)).not.toContain('hunter22');
  expect(settings['slack.appToken']).toEqual(['(secret)', 'file', expect.anything()]);
  expect(settings['alerts.channels']).toEqual([
    expect.stringMatching(/^ops: /),
    'file',
    expect.anything(),
  ]);
});

test('only explicit collector settings are listed', () => {
  const file = 'collectors:\n  sshd: { enabled: false }\n';
  const settings = inForce(file, { COLLECTOR_DISKUSAGE_INTERVAL: '5m' });
  expect(Object.keys(settings).filter((key) => key.startsWith('collectors.'))).toEqual([
    'collectors.sshd.enabled',
    'collectors.diskusage.interval',
  ]);
  expect(settings['collectors.diskusage.interval']).toEqual([
    '5m',
    'environment',
    'the variable OPSBRO_COLLECTOR_DISKUSAGE_INTERVAL',
  ]);
});
