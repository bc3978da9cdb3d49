// Covers: agent/compliance, agent/monitoring/roles, agent/cluster/dns
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { type GossipHost, GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';
import { must, run } from './support/run';

const canBalance = lacksSwitch() === undefined && existsSync('/usr/sbin/haproxy');
const LASTING = { timeout: 180_000, interval: 500 };
/** Location of the enforcement allowlist. */
const OWNER = '/etc/opsbro';

const PLAIN = `defaults
  mode http
  timeout connect 1s
  timeout client 5s
  timeout server 5s
frontend front
  bind *:8080
  default_backend web
backend web
`;
const TEMPLATE = `# generated
${PLAIN}{% for node in ok_nodes(group='web', if_none='empty') %}
  server {{ node['display_name'] }} {{ node['addr'] }}:80
{% endfor %}
`;

describe.skipIf(!canBalance)('a load balancer and two web servers', () => {
  let folder: string;
  let lab: GossipHosts;
  let hadOwner: boolean;
  const started: ChildProcess[] = [];

  const put = (path: string, text: string) => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
  const inside = ({ namespace }: GossipHost) => ['netns', 'exec', namespace];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'obl-'));
    const program = join(inject('agentDirectory'), 'opsbro.mjs');
    lab = await GossipHosts.open({ name: 'obl', prefix: '10.79', hosts: 3, program, folder });
    const site = join(folder, 'packs/site');
    const [file, pid] = [join(folder, 'haproxy.cfg'), join(folder, 'haproxy.pid')];
    put(join(site, 'pack.yaml'), 'name: site\nversion: 1.0.0\nsummary: A site.\n');
    put(
      join(site, 'detectors/web.yaml'),
      'summary: A web server answers.\nif: check_tcp("127.0.0.1", 80)\ngroups: [web]\ninterval: 1s\n',
    );
    put(join(site, 'generators/templates/haproxy.cfg'), TEMPLATE);
    put(
      join(site, 'generators/haproxy.yaml'),
      `summary: The load balancer knows its backends.
if: file_exists("${pid}") and not is_in_group("web")
path: ${file}
template: haproxy.cfg
check: [haproxy, -c, -q, -f, "{file}"]
command: [sh, -c, 'kill -USR2 "$(cat "$0")"', "${pid}"]
`,
    );
    // Only the balancer allows changes. Each host has its own /etc under /etc/netns.
    const [balancer] = lab.hosts;
    put(
      `/etc/netns/${balancer?.namespace}/opsbro/allowlist.yaml`,
      `enforce: [generator]\nfiles: [${folder}/]\nexec: [haproxy, sh]\n`,
    );
    hadOwner = existsSync(OWNER);
    mkdirSync(OWNER, { recursive: true });
    put(file, PLAIN);
    await must('ip', ...inside(lab.at(0)), 'haproxy', '-W', '-D', '-f', file, '-p', pid);
  });
  afterAll(async () => {
    for (const child of started) child.kill('SIGKILL');
    const pid = join(folder, 'haproxy.pid');
    if (existsSync(pid)) await run('kill', [readFileSync(pid, 'utf8').trim()]);
    for (const { namespace } of lab?.hosts ?? []) {
      rmSync(`/etc/netns/${namespace}`, { recursive: true, force: true });
    }
    if (hadOwner === false) rmSync(OWNER, { recursive: true, force: true });
    await lab?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  /** The backends that respond through the balancer over several requests. */
  async function answering(): Promise<string> {
    const names = new Set<string>();
    for (let request = 0; request < 4; request++) {
      const words = ['curl', '--silent', '--max-time', '2', 'http://127.0.0.1:8080/'];
      names.add((await run('ip', [...inside(lab.at(0)), ...words])).output.slice(0, 40));
    }
    return [...names].sort().join();
  }

  test('the configuration is generated from the live cluster and drops a dead backend', async () => {
    for (const host of lab.hosts) host.setKey(1);
    const packs = ['--packs', join(folder, 'packs')];
    await lab.at(0).start(...packs);
    for (const port of [1, 2]) {
      const serve = `require('http').createServer((_, answer) => answer.end('host-${port}')).listen(80)`;
      const words = [...inside(lab.at(port)), process.execPath, '-e', serve];
      started.push(spawn('ip', words, { stdio: 'ignore' }));
      await lab.at(port).start(...packs, '--gossip-seeds', lab.at(0).address);
    }
    await expect.poll(answering, LASTING).toBe('host-1,host-2');
    await lab.at(2).kill('SIGKILL');
    await expect.poll(answering, LASTING).toBe('host-1');
    await lab.at(2).start(...packs, '--gossip-seeds', lab.at(0).address);
    await expect.poll(answering, LASTING).toBe('host-1,host-2');
  });
});
