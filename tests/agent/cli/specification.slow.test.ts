import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { until } from '@/tests/scripts/launched';
import { recordedAnswer } from '../../support/recorded-answer';
import { BuiltAgent, exitOf } from './built-agent';
import { copyPacks } from './copy-packs';
import { runHere } from './run-here';

const built = new BuiltAgent().build();
const packs = copyPacks(built.directory, [
  'system',
  'docker',
  'sshd',
  'linux/checks/memory.yaml',
  'linux/collectors/loadaverage.mjs',
]);
const engineAnswers = {
  ...JSON.parse(recordedAnswer('docker-20.10.json')),
  // Written from the Docker Engine API reference.
  '/images/json': [{ Id: `sha256:${'ab'.repeat(32)}`, RepoTags: ['shop/web:1'], Size: 5e6 }],
};
const engine = createServer((request, response) => {
  const found = engineAnswers[request.url ?? ''];
  response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found ?? {}));
});
let agent: ChildProcess;
let address = '';

function write(path, text) {
  mkdirSync(dirname(join(built.data, path)), { recursive: true });
  writeFileSync(join(built.data, path), text);
}

async function run(line) {
  const words = line.replace('ADDRESS', address).match(/"[^"]*"|\S+/g) ?? [];
  const unquoted = words.map((word) => word.replace(/^"(.*)"$/, '$1'));
  const { code, stdout, stderr } = await runHere([...unquoted, '--data', built.data], packs);
  // The fixture's broken check makes every command that reads the packs print this warning.
  return { code, output: stdout + stderr.replace(/^opsbro: The packs have 1 error\..*\n/, '') };
}

beforeAll(async () => {
  await once(engine.listen(0, '127.0.0.1'), 'listening');
  write(
    'agent.yml',
    'display_name: node-1\nnode-zone: lan\nlog_level: INFO\nbootstrap: false\nseeds: []\n',
  );
  write('local.json', '{"groups": ["mysql"], "gossip": {"listen": "127.0.0.1:21790"}}');
  write('packs/local/docker/parameters.yaml', `url: http://127.0.0.1:${engine.address().port}\n`);
  for (const pack of ['global/legacy', 'local/site']) {
    write(
      `packs/${pack}/pack.yaml`,
      `name: ${pack.split('/')[1]}\nversion: 1.0.0\nsummary: Test.\n`,
    );
    write(
      `packs/${pack}/parameters.yaml`,
      'socket_path:\n  type: string\n  default: /a\n  help: Path.\n',
    );
  }
  write('packs/global/legacy/checks/broken.yaml', 'summary: [\n');
  write(
    'packs/global/legacy/generators/motd.yaml',
    `generator:\n  generate_if: "False"\n  path: ${built.directory}/motd\n  template: motd.tpl\n`,
  );
  write('packs/global/legacy/generators/templates/motd.tpl', 'Hello\n');
  agent = await built.start();
  expect(await run('agent wait-initialized --timeout 100')).toMatchObject({ code: 0 });
  address = (await built.call('GET', '/v1/cluster')).body.advertised[0];
  // The first collection can time out on a loaded machine.
  await until(
    'Docker is available',
    async () => (await built.call('GET', '/docker')).body === true,
  );
});

afterAll(() => {
  built.end();
  engine.close();
  engine.closeAllConnections();
});

describe('routes', () => {
  const check = JSON.stringify({ summary: 'Mine', critical_if: 'False' });
  const role = JSON.stringify({ summary: 'Web', healthy_if: 'True' });
  test.each([
    ['GET /agent/state/node-1', /"linux\.memory"/],
    ['GET /agent/info', /"display_name":"node-1".*"mysql".*"zone":"lan"/],
    ['PUT /agent/checks/mine', /local\.mine/, check],
    ['GET /agent/checks/mine', /"display_name":"Mine"/],
    ['DELETE /agent/checks/mine', /removed/],
    ['PUT /agent/services/web', /local\.web/, role],
    ['GET /agent/services/web', /"members":\["node-1"\]/],
    ['GET /state/services/web', /"display_name":"Web"/],
    ['DELETE /agent/services/web', /removed/],
    ['GET /agent/generators/motd', /"pack_name":"legacy"/],
    ['GET /agent/detectors/', /"name":"system\.os"/],
    ['GET /agent/detectors/run/os', /"matched":true/],
    ['GET /agent/evaluator/list', /"name":"abs"/],
    ['POST /agent/evaluator/eval', /^2$/, `expr=${btoa('1+1')}`],
    ['GET /agent/name', /^"node-1"$/],
    ['GET /agent/members', /"display_name":"node-1"/],
    ['GET /push-pull', /push-pull-msg/],
    ['PUT /kv/answer', /"key":"answer"/, '42'],
    ['GET /kv/answer', /^42$/],
    ['GET /kv/', /^\["answer"\]$/],
    ['GET /kv-meta/changed/0', /"answer","42"/],
    ['DELETE /kv/answer', /deleted/],
    ['GET /list/node-1.loadaverage', /loadaverage\.load1/],
    ['GET /_ui_list/node-1', /"title":"memory"/],
    ['GET /metric/find/?query=*', /node-1/],
    ['GET /render/?target=node-1.loadaverage.load1&from=-5min', /datapoints/],
    ['POST /render/', /datapoints/, 'target=node-1.loadaverage.load1&from=-5min'],
    ['GET /collectors/memory', /"state":"OK".*"results":\{.*"phys_used":\d.*memory\.phys_used/],
    ['GET /configuration/', /"name":"node-1"/],
    ['PUT /configuration/update', /"updated":\["groups"\]/, '{"groups":["mysql"]}'],
    ['GET /docker/', /^true$/],
    ['GET /docker/containers/', /"name":"looping"/],
    ['GET /docker/containers/web', /^\{"name":"web".*"memory_bytes":\d/],
    ['GET /docker/images/abababababab', /shop\/web:1/],
    ['GET /docker/images/shop/web:1', /abababababab/],
    ['GET /docker/stats/', /"containers":\{"[0-9a-f]{12}".*"images":\{.*"running":/],
    ['GET /packs', /"global":\{"legacy":\[/],
    ['GET /threads', /"name":"main"/],
    ['GET /api', /"uri":"\/docker\/containers\/:name"/],
  ])('%s', async (call, expected, body = '') => {
    const [method, path] = call.split(' ');
    const response = await built.call(method, path, body);
    expect(JSON.stringify(response.body)).toMatch(expected);
    expect(response.status).toBe(200);
  });

  // exec-command.slow.test.ts and pack-sync.slow.test.ts run these with the modules enabled.
  test.each([
    ['/agent/propagate/libexec', 'packSync.enabled'],
    ['/agent/propagate/configuration', 'packSync.enabled'],
    [`/exec/linux?cmd=${btoa('true')}`, 'exec.allow'],
    ['/exec-get/1', 'exec.allow'],
  ])('GET %s is refused until %s is set', async (path, setting) => {
    expect(await built.call('GET', path)).toMatchObject({
      status: 409,
      body: { error: { message: expect.stringContaining(setting) } },
    });
  });

  test('/api documents every call with a plain path', async () => {
    const { body } = await built.call('GET', '/api');
    expect(body.filter(({ uri, doc }) => doc === '' || !/^[\w/:.-]+$/.test(uri))).toEqual([]);
  });

  test('an unknown container is not found', async () => {
    expect((await built.call('GET', '/docker/containers/none')).status).toBe(404);
  });
});

describe('commands', () => {
  test.each([
    ['agent info', /node-1/],
    ['agent info --show-logs', /broken\.yaml/],
    ['agent detect --help', /gossip detect/],
    ['agent service-install --help', /agent service/],
    ['agent service-remove --help', /agent service/],
    ['agent show-threads', /main .*memory /s],
    ['agent list-follow-log', /^collectors$/m],
    ['agent print uuid', /^[a-z2-7]{26}\n$/],
    ['agent print local-addr', /^127\.0\.0\.1\n$/],
    ['agent parameters get name', /^node-1\n$/],
    ['agent parameters set display_name node-2', /is set/],
    ['agent parameters get display_name', /^node-2\n$/],
    ['agent parameters set nagios.enabled false', /is set/],
    ['members', /node-1/],
    ['keygen', /^\S{44}\n$/],
    ['version', /^\d+\.\d+/],
    ['collectors list', /sshd/],
    ['collectors run memory', /phys_used/],
    ['collectors show memory', /phys_used/],
    ['collectors show --short', /^memory +● ok +\d+ values$/m],
    ['detectors list', /system\.os/],
    ['detectors run', /system\.os/],
    ['detectors wait-group zone::lan --timeout=10', /zone::lan/],
    ['docker show', /web +[0-9a-f]{12} +running +healthy.*shop\/web:1/s],
    ['evaluator list', /abs/],
    [`-D evaluator eval "fileexists('/tmp/')"`, /^True\n$/],
    [
      `evaluator eval "fileexists('/tmp/') || {{collector.blabla.toto}} > {{configuration.mykey.key2}}" --explain`,
      /not evaluated/,
    ],
    ['evaluator eval "0 && 1 || 5 && 7"', /^7\n$/],
    ['evaluator eval "-7 % 3"', /^2\n$/],
    ['evaluator eval "len({{collectors.docker.containers.*.running}})"', /^4\n$/],
    ['pack list', /^site /m],
    ['pack list --level=global', /^(?!.*^site ).*^legacy /ms],
    ['packs show', /^legacy 1.*^site 1/ms],
    ['packs overload global.legacy --to-zone', /packs\/zone\/legacy/],
    ['packs overload global.legacy --to-local', /packs\/local\/legacy/],
    ['packs parameters set local.legacy.socket_path /var/local/blabla.cmd', /packs\/local\/legacy/],
    ['packs parameters get local.legacy.socket_path', /^"?\/var\/local\/blabla\.cmd"?\n$/],
    ['packs parameters get global.legacy.socket_path', /^"?\/a"?\n$/],
    ['packs copy local.site monitoring-generic', /packs\/local\/monitoring-generic/],
    ['packs promote local.site --to-zone', /packs\/zone\/site/],
    ['packs promote local.monitoring-generic --to-global', /packs\/global\/monitoring-generic/],
    ['packs delete local.legacy', /packs\/local\/legacy/],
  ])('%s', async (line, expected) => {
    expect(await run(line)).toEqual({ code: 0, output: expect.stringMatching(expected) });
  });

  test.each([
    'packs overload global.shinken --to-local',
    'packs parameters get local.nagios.enable',
    'packs parameters set local.nagios.socket_path /a',
  ])('%s names the setting that replaces the pack', async (line) => {
    expect(await run(line)).toEqual({ code: 1, output: expect.stringContaining('nagios.enabled') });
  });

  test('opsbro alone lists the commands', async () => {
    expect(await runHere([], packs)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('collectors'),
    });
  });

  test('state', async () => {
    expect((await run('state')).output).toMatch(/node-1 .* ok/);
  });

  test('agent follow-log streams records that the log level hides from the file', async () => {
    const follower = spawn(process.execPath, [
      built.program,
      'agent',
      'follow-log',
      '--data',
      built.data,
    ]);
    let output = '';
    follower.stdout.on('data', (piece) => {
      output += piece;
    });
    try {
      await expect.poll(() => output).toContain('Following all parts');
      // Longer than the timeout of other local requests.
      agent.kill('SIGSTOP');
      await new Promise((resolve) => setTimeout(resolve, 6_000));
      agent.kill('SIGCONT');
      write('packs/local/site/checks/new.yaml', 'summary: New\ncritical_if: "False"\n');
      await expect.poll(() => output).toContain('packs loaded');
    } finally {
      follower.kill();
    }
    expect(await run('agent follow-log nothing')).toMatchObject({
      code: 1,
      output: expect.stringContaining('collectors'),
    });
  });

  test('leave, join and zone change', async () => {
    expect(await run('leave ADDRESS')).toEqual({
      code: 0,
      output: 'node-1 has left the zone lan.\n',
    });
    expect((await run('join ADDRESS')).output).toContain(`Joining ${address}`);
    expect((await built.call('GET', `/agent/join/${address}`)).status).toBe(200);
    expect(await built.call('GET', '/agent/leave/node-1')).toEqual({ status: 200, body: null });
    expect((await run('zone change paris')).code).toBe(0);
    expect(readFileSync(join(built.data, 'agent.yml'), 'utf8')).not.toContain('node-zone');
  });

  test('/stop, then agent start --daemon', async () => {
    expect(await built.call('GET', '/stop')).toEqual({ status: 200, body: 'OK' });
    expect(await exitOf(agent)).toBe(0);
    try {
      expect((await built.on('agent', 'start', '--daemon', '--packs', packs)).stdout).toMatch(
        /running with pid \d+/,
      );
      expect(await built.on('agent', 'start', '--daemon', '--packs', packs)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('is in use'),
      });
    } finally {
      await built.on('agent', 'stop');
    }
    await expect.poll(() => existsSync(join(built.data, 'opsbro.sock'))).toBe(false);
  });

  test.each([
    [
      'monitoring_topic_enabled: false',
      /line 1: monitoring_topic_enabled is not supported.*enabled: false/,
    ],
    ['name: a\ndisplay_name: b', /line 2: display_name and name are the same setting/],
    ['log_level: LOUD', /line 1: logLevel: expected/],
  ])('the setting %j warns in agent.yml and fails in agent.yaml', async (text, expected) => {
    write('agent.yml', text);
    expect(await run('agent print name')).toEqual({
      code: 0,
      output: expect.stringMatching(expected),
    });
    write('agent.yaml', text);
    onTestFinished(() => rmSync(join(built.data, 'agent.yaml')));
    expect(await run('agent print name')).toEqual({
      code: 78,
      output: expect.stringMatching(expected),
    });
  });
});
