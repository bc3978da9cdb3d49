import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { packOnMachine } from '../../services/support/pack-on-machine';

/** A loopback mock written from the Instance Metadata Service documentation. */
async function mockMetadata(events: unknown, status = 200) {
  const responses: Record<string, unknown> = {
    '/metadata/instance/compute?api-version=2021-02-01': {
      name: 'web-1',
      vmId: '1',
      vmSize: 'Standard_B2s',
      location: 'WestEurope',
      resourceGroupName: 'shop',
      userData: 'top-secret',
    },
    '/metadata/scheduledevents?api-version=2020-07-01': { Events: events },
  };
  const requests: string[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    requests.push(url);
    response
      .writeHead(headers.metadata === 'true' ? status : 400)
      .end(JSON.stringify(responses[url]));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

const event = (type: string, vm: string, time = '') => [
  { EventType: type, Resources: [vm], NotBefore: time },
];

test.each([
  [{}, ['azure']],
  [{ enabled: true }, []],
])('no request is sent with parameters %j and groups %j', async (parameters, groups) => {
  const { url, requests } = await mockMetadata([]);
  using pack = await packOnMachine('azure', { url, ...parameters }, { groups });
  expect(await pack.run()).toMatchObject({ state: 'not-eligible' });
  expect(requests).toEqual([]);
});

test.each([
  [[], 200, /^ok/],
  [event('Preempt', 'web-2'), 200, /^ok/],
  [
    event('Reboot', 'WEB-1', 'Mon, 01 Jun 2026 10:00:00 GMT'),
    200,
    /^warning: Azure maintenance: Reboot is scheduled for Mon/,
  ],
  [event('Preempt', 'web-1'), 200, /^critical: Azure maintenance: Preempt has started/],
  [undefined, 200, /^unknown.*did not return Azure metadata/],
  [[], 429, /^unknown.*HTTP 429/],
])(
  'response %# has the right status and user data is not collected',
  async (events, status, expected) => {
    const { url } = await mockMetadata(events, status);
    using pack = await packOnMachine('azure', { url, enabled: true }, { groups: ['azure'] });
    await pack.run();
    expect(await pack.verdicts.check('maintenance')).toMatch(expected);
    expect(pack.everything()).not.toContain('top-secret');
  },
);
