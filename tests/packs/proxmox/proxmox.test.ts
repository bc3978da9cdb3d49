import { expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import proxmox from '@/packs/proxmox/collectors/proxmox';
import { checkOf, Watchroom } from '../../common/alerting/engine/fleet';
import { makeCertificate } from '../../support/test-certificate';
import { CLUSTER_CA, certificateFor, HOUR, MockProxmox, SECRET } from './mock-proxmox';

test('a host without Proxmox is not eligible, and one without a token asks for it', async () => {
  const pve = await MockProxmox.start({ token: '' });
  expect(await pve.collect()).toMatchObject({
    fix: expect.stringContaining('pveum user token add'),
    facts: { limited: 'no Proxmox API token is set' },
  });
  pve.files['/usr/bin/pveproxy'] = undefined;
  expect(await pve.collect()).toMatchObject({ kind: 'not-eligible' });
  expect(pve.requests).toEqual([]);
});

test.each([
  ` ${SECRET}\n`,
  `opsbro@pve!monitoring=${SECRET}`,
  `PVEAPIToken=opsbro@pve!monitoring=${SECRET}`,
])('the token may be entered as %j', async (token) => {
  const pve = await MockProxmox.start({ token });
  expect(await pve.collect()).toMatchObject({ data: { available: 1, cluster: 'lab' } });
});

test.each([
  ['removed', { token: '' }, {}, 'no Proxmox API token'],
  ['expired', {}, { '/': 401 }, 'wrong, expired'],
  ['without an ACL', {}, { '/cluster/status': 403, '/cluster/resources': [] }, 'may not read'],
  ['malformed', { token: `value\n${SECRET}` }, {}, 'malformed'],
])('a token that is %s makes the checks unknown', async (_, parameters, responses, reason) => {
  const pve = await MockProxmox.start();
  await pve.collect();
  pve.configure(parameters);
  pve.responses = responses;
  const outcome = await pve.collect();
  expect(outcome).toMatchObject({ facts: { problem: expect.stringContaining(reason) } });
  expect(JSON.stringify(outcome)).not.toContain(SECRET);
});

test("the token is sent only to this host's own certificates", async () => {
  const pve = await MockProxmox.start();
  const authority = await certificateFor('Public CA');
  const custom = await certificateFor('pve.example.org', authority);
  pve.files['/etc/pve/local/pveproxy-ssl.pem'] = `${custom.cert}\n${authority.cert}`;
  for (const other of [
    await certificateFor('pve.example.org', authority),
    await certificateFor('pve.example.org'),
    await certificateFor('pve2', CLUSTER_CA),
  ]) {
    pve.server.setSecureContext(other);
    expect(await pve.collect()).toMatchObject({ fix: expect.stringContaining('restart pveproxy') });
  }
  expect(pve.requests).toEqual([]);
  pve.server.setSecureContext(custom);
  expect(await pve.collect()).toMatchObject({ data: { available: 1 } });
});

test.each([
  [Date.UTC(2099, 0), { available: 1 }],
  [1_000, { available: 0, problem: expect.stringContaining('certificate has expired') }],
])('a self-signed custom certificate works until it expires (%i)', async (validToMs, data) => {
  const pve = await MockProxmox.start();
  const custom = await makeCertificate({ name: 'pve.example.org', validFromMs: 0, validToMs });
  pve.files['/etc/pve/local/pveproxy-ssl.pem'] = custom.cert;
  pve.server.setSecureContext(custom);
  expect(await pve.collect()).toMatchObject({ data });
});

test.each([
  ['pveproxy is stopped', (pve) => pve.server.close(), 'connection refused'],
  ['pvedaemon is stopped', (pve) => Object.assign(pve.responses, { '/status': 595 }), 'HTTP 595'],
  [
    '/etc/pve is not mounted',
    (pve) => Object.assign(pve.files, { '/etc/pve/pve-root-ca.pem': undefined }),
    'pve-cluster',
  ],
  [
    'a guest has no ID',
    (pve) => Object.assign(pve.responses, { '/resources': [{ type: 'qemu', node: 'pve1' }] }),
    'invalid response at data.0.vmid',
  ],
])('Proxmox is unavailable if %s, and open problems stay open', async (_, breakIt, reason) => {
  const pve = await MockProxmox.start();
  pve.guest(100, { status: 'io-error' });
  await pve.settle();
  breakIt(pve);
  expect(await pve.settle()).toEqual([]);
  expect(pve.checks.runner.report('proxmox.availability')).toMatchObject({
    state: 'critical',
    output: expect.stringContaining(reason),
  });
  expect(pve.states('guests')).toEqual({ 'VM 100': 'critical' });
});

test.each([false, true])('storage and thin pools alert (strings: %s)', async (sendsStrings) => {
  const pve = await MockProxmox.start();
  const pool = { vg: 'pve', lv_size: 1_000, metadata_size: 100 };
  pve.sendsStrings = sendsStrings;
  pve.storage = [
    { storage: 'local', disk: 9, maxdisk: 100 },
    { storage: 'nas', disk: 96, maxdisk: 100 },
    { storage: 'pbs', status: 'unknown' },
    { storage: 'san', disk: 0, maxdisk: 0 },
    { storage: 'thin', plugintype: 'lvmthin', disk: 900, maxdisk: 1_000 },
    { storage: 'remote', node: 'pve2', status: 'unknown' },
  ];
  pve.thinPools = [
    { ...pool, lv: 'data', used: 900, metadata_used: 3 },
    { ...pool, lv: 'fast', used: 100, metadata_used: 97 },
  ];
  expect((await pve.settle()).sort()).toEqual([
    'storage critical: storage nas is 96 % full (threshold 95 %)',
    'storage critical: storage pbs is inactive or unreachable',
    'thin-pools critical: the metadata of thin pool pve/fast is 97 % full, and its data 10 % (threshold 95 %)',
    'thin-pools warning: thin pool pve/data is 90 % full, and its metadata 3 % (threshold 85 %)',
  ]);
});

test('hidden storage is reported, unlike disabled storage and that of other nodes', async () => {
  const pve = await MockProxmox.start();
  pve.storage = [{ storage: 'local' }];
  pve.files['/etc/pve/storage.cfg'] =
    'dir: local\n\tpath /a\n\nnfs: old\n\tdisable\n\ndir: far\n\tnodes pve2,pve10\n\npbs: pbs\n\tnodes pve2,pve1\n';
  expect((await pve.settle()).sort()).toEqual([
    expect.stringMatching(/^storage unknown: .*Datastore.Audit on pbs$/),
    expect.stringMatching(/^thin-pools unknown: /),
  ]);
});

test('a hung pvestatd makes storage unknown instead of inactive', async () => {
  const pve = await MockProxmox.start();
  pve.storage = [{ storage: 'local', status: 'unknown' }];
  pve.nodeStatus = 'unknown';
  await pve.settle();
  expect(pve.states('storage')).toEqual({ 'storage status': 'unknown' });
});

const self = { type: 'node', name: 'pve1', local: 1, online: 1 };
const offline = { type: 'node', name: 'pve2', local: 0, online: 0 };
const cluster = (quorate) => ({ type: 'cluster', name: 'lab', quorate });

test.each([
  ['a single node', [self], undefined, {}],
  ['a member without its cluster', [self], 'totem {}', { quorum: 'critical' }],
  ['an offline member', [cluster(1), self, offline], '', { quorum: 'ok', 'node pve2': 'warning' }],
  ['a lost quorum', [cluster(0), self, offline], '', { quorum: 'critical' }],
])('the quorum check handles %s', async (_, members, corosync, states) => {
  const pve = await MockProxmox.start();
  pve.members = members;
  pve.files['/etc/pve/corosync.conf'] = corosync;
  await pve.settle();
  expect(pve.states('quorum')).toEqual(states);
});

test('a lost quorum names the nodes that are missing', async () => {
  const pve = await MockProxmox.start();
  pve.members = [cluster(0), self, offline];
  expect(await pve.settle()).toEqual([expect.stringMatching(/no quorum.*no contact with pve2$/)]);
});

test('hosts that report shared storage within the group wait cause one notification', async () => {
  const pve = await MockProxmox.start();
  pve.storage = [{ storage: 'nas', status: 'unknown' }];
  await pve.settle();
  const [item] = Object.keys(pve.states('storage'));
  const room = new Watchroom();
  for (const node of ['pve1', 'pve2', 'pve3']) {
    room.see(checkOf(node, 'proxmox.storage', 'critical', { item }));
    room.pass(10_000);
  }
  room.pass(600_000);
  expect(room.take()).toHaveLength(1);
});

test('replication alerts when it fails or stops running', async () => {
  const pve = await MockProxmox.start();
  const healthy = { target: 'pve2', last_sync: pve.now - 60, next_sync: pve.now + 840 };
  pve.replication = [
    {},
    { fail_count: 1, error: 'timeout' },
    { fail_count: '3', error: 'no space', next_sync: 0 },
    { next_sync: pve.now - 2 * HOUR },
    { last_sync: 0 },
    { last_sync: 0, pid: 42 },
    { fail_count: 3, disable: 1 },
    { remove_job: 'full', next_sync: 1 },
  ].map((fields, index) => ({ id: `100-${index}`, ...healthy, ...fields }));
  await pve.settle();
  expect(pve.states('replication')).toEqual({
    'replication 100-0': 'ok',
    'replication 100-1': 'warning',
    'replication 100-2': 'critical',
    'replication 100-3': 'warning',
    'replication 100-4': 'warning',
    'replication 100-5': 'pending',
  });
});

test('a quiet host is asked for little, and each task log is read once', async () => {
  const pve = await MockProxmox.start();
  pve.guest(100);
  pve.guest(101, { status: 'stopped' });
  pve.jobs = [{ id: 'daily', schedule: '02:00', all: 1, storage: 'pbs' }];
  pve.backup({ 100: 'ok', 101: 'ok' });
  await pve.run();
  pve.requests = [];
  await pve.run(10);
  const count = (end: string) => pve.requests.filter((path) => path.endsWith(end)).length;
  expect(['resources', 'tasks', 'replication', 'log', 'lvmthin', 'analyze'].map(count)).toEqual([
    10, 2, 2, 0, 0, 0,
  ]);
});

test('a host with 1,200 guests stays within the limits of a collector', async () => {
  const pve = await MockProxmox.start();
  const ids = Array.from({ length: 1_200 }, (_, index) => 100 + index);
  for (const vmid of ids) pve.guest(vmid, { name: `app-${vmid}.example.org`, cpu: 0.5, mem: 1 });
  pve.guests.at(-1).status = 'io-error';
  pve.jobs = [{ id: 'daily', schedule: '02:00', all: 1, storage: 'pbs' }];
  pve.backup(Object.fromEntries(ids.map((vmid) => [vmid, vmid === 1_299 ? 'timeout' : 'ok'])));
  const { data } = await pve.collect();
  const { facts } = flatten('proxmox', proxmox.shape, data);
  expect(facts.findings.guests[0]).toMatchObject({ name: 'VM 1299', state: 'critical' });
  expect(facts.findings.backups[0]).toMatchObject({ name: 'VM 1299', state: 'critical' });
});
