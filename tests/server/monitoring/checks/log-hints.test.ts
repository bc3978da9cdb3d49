import { afterAll, beforeAll, expect, test } from 'vitest';
import { chooseLogSource } from '@/common/monitoring/check-logs';
import { findLogHints } from '@/server/monitoring/checks/log-hint-queries';
import { AlertRig } from '../../alerting/alert-rig';
import { addDocument, cardOf } from './seed-checks';

let rig: AlertRig;
afterAll(() => rig[Symbol.asyncDispose]());
beforeAll(async () => {
  rig = await AlertRig.start();
  await rig.addNodes('web-1', 'box-1');
  const collector = (nodeId: string, name: string, facts: object, state = 'ok') => ({
    ...{ nodeId, collector: name, status: {}, state, statusAt: new Date(), facts },
  });
  await rig.database.prisma.nodeCollector.createMany({
    data: [
      collector('web-1', 'log_alerts', {
        'own.app': { source: '/var/log/app.log' },
        'own.glob': { source: '/var/log/*.log', last_file: '/var/log/z.log' },
        'own.old-glob': { source: '/var/log/z*.log' },
        'own.unit': { source: 'cron' },
      }),
      collector('web-1', 'must_run', { 'own.running': { items: [] } }),
      collector('web-1', 'systemd_units', { ended_services: ['nginx.service'] }),
      collector('box-1', 'systemd_units', {}, 'not-eligible'),
    ],
  });
  await addDocument(
    rig.database,
    'web-1',
    'check',
    cardOf('own.units', { traits: { itemKind: 'unit' } }),
  );
});

const FILES = ['/var/log/app.log', '/var/log/nginx/error.log', '/var/log/z.log'];

async function opened(nodeId: string, check: string, item: string, allowed: string[]) {
  return chooseLogSource(await findLogHints(rig.database, { nodeId, check, item }), allowed);
}

test.each([
  ['own.app', '', '/var/log/app.log'],
  ['own.glob', '', '/var/log/z.log'],
  ['own.old-glob', '', '/var/log/z.log'],
  ['own.unit', '', 'cron'],
  ['own.units', 'cron.service', 'cron.service'],
  ['own.running', 'cron.service', 'cron.service'],
  ['own.running', 'container web', 'container:web'],
  ['own.running', 'process java', '*'],
  ['docker.containers', 'web@alice', 'container:web@alice'],
  ['docker.containers', 'item limit', '*'],
  ['nginx.answers', '', 'nginx.service'],
  ['linux.disks', '/var/log', '*'],
  ['', '', '*'],
])('"View logs" of %s and the item "%s" opens %s', async (check, item, source) => {
  expect(await opened('web-1', check, item, ['*', ...FILES])).toBe(source);
});

test('a service whose unit is not allowed opens its file', async () => {
  expect(await opened('web-1', 'nginx.answers', '', FILES)).toBe('/var/log/nginx/error.log');
});

test('a log that is not allowed is not replaced with an unrelated one', async () => {
  expect(await opened('web-1', 'own.app', '', ['*'])).toBe('/var/log/app.log');
  expect(await opened('web-1', 'nginx.answers', '', ['cron'])).toBe('nginx.service');
});

test('a node without systemd opens a file instead of the journal', async () => {
  expect(await opened('box-1', 'linux.cpu', '', ['*', ...FILES])).toBe('/var/log/app.log');
});
