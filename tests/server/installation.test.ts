import { readFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import {
  hostCommand,
  INSTALLATIONS,
  type Installation,
  REMOTE_ACCESS_ADVICE,
  RESTORE_ADVICE,
  settingAdvice,
} from '@/common/admin/installation';
import { listen } from '@/server/api/http/listen';
import { serverUnit } from '@/server/cli/service-unit';
import { serverConfig } from '@/server/env';
import { startTestServer } from '../support/test-server';

function installationIn(settings: string): Installation {
  const declared = /OPSBRO_INSTALLATION=(\w+)/.exec(settings)?.[1];
  return serverConfig({ OPSBRO_INSTALLATION: declared }).installation;
}

test('the unit, the image and the Compose file declare their installation', () => {
  const paths = { nodePath: '/usr/bin/node', projectDirectory: '/opt/opsbro', data: '/srv/opsbro' };
  const unit = serverUnit({ ...paths, user: 'opsbro', host: '127.0.0.1', port: 7788 });
  expect(installationIn(unit)).toBe('systemd');
  expect(installationIn(readFileSync('Dockerfile', 'utf8'))).toBe('container');
  const { services } = parse(readFileSync('compose.yaml', 'utf8'));
  expect(services.opsbro.environment.OPSBRO_INSTALLATION).toBe('compose');
});

test('a unit without the declaration is recognised, but not a launcher under systemd', () => {
  expect(serverConfig({ INVOCATION_ID: '1f' }).installation).toBe('systemd');
  const launched = { INVOCATION_ID: '1f', OPSBRO_INSTALLATION: 'checkout' };
  expect(serverConfig(launched).installation).toBe('checkout');
});

const OWN_COMMANDS: Readonly<Record<Installation, RegExp>> = {
  checkout: /npm start|npx/,
  package: /opsbro start/,
  systemd: /systemctl|server\.env/,
  container: /docker (?:exec|run)/,
  compose: /docker compose/,
};

test.each(INSTALLATIONS)('advice for %s names only its own commands', (installation) => {
  const advice = JSON.stringify([
    REMOTE_ACCESS_ADVICE[installation],
    RESTORE_ADVICE[installation],
    settingAdvice(installation, 'OPSBRO_NAMES=ops'),
    hostCommand(installation, 'opsbro server status'),
  ]);
  expect(INSTALLATIONS.filter((one) => OWN_COMMANDS[one].test(advice))).toEqual([installation]);
});

test('errors of a server under Compose name Compose commands', async () => {
  const server = await startTestServer({ installation: 'compose' });
  onTestFinished(() => server[Symbol.asyncDispose]());
  expect(server.services.installation).toEqual({ kind: 'compose', hasLoopbackUrl: true });
  const account = { name: 'Ada', email: 'ada@example.org', password: 'correct horse battery' };
  await expect(server.as(undefined).auth.setUp({ ...account, code: 'old' })).rejects.toThrow(
    'Run "docker compose exec opsbro opsbro server setup-link"',
  );
  const refusal = await new Promise<string>((resolve, reject) => {
    const headers = { host: 'other.example.org' };
    get(server.url, { headers }, (response) => resolve(text(response))).on('error', reject);
  });
  expect(refusal).toContain('set OPSBRO_NAMES=<name> in .env and run "docker compose up --detach"');
});

test('a service whose port is in use names its settings file, not a flag', async () => {
  const holder = createServer();
  onTestFinished(() => void holder.close());
  const port = await listen(holder, '127.0.0.1', 0);
  await expect(listen(createServer(), '127.0.0.1', port, 'systemd')).rejects.toThrow(
    'choose another port with OPSBRO_PORT in /etc/opsbro/server.env.',
  );
});
