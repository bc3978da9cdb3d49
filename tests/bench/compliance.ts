/**
 * Cost of 80 rules, compared with Debian's CFEngine, Puppet and Ansible: an audit with 25 drifted
 * files, their remediation and an audit of the compliant host. `agent` instead of a number measures
 * rules in a running agent. Needs root and runs in a separate root file system.
 *
 *     npm run bench -- compliance [repeats]
 *     npm run bench -- compliance agent
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { buildRuleKeeper } from '../hosts/support/build-rule-keeper';
import { peerRoot } from './compliance/peer-root';
import {
  ansiblePlaybook,
  bareScript,
  cfenginePolicy,
  DRIFTED,
  FILES,
  ownRules,
  PLACE,
  puppetManifest,
} from './compliance/rules';
import { percentile } from './percentile';

const INSIDE = 'inside';
/** An in-memory overlay on the debootstrap root, visible only to this process and its children. */
const MOUNTS = `set -e
mount -t tmpfs tmpfs /mnt
mkdir /mnt/upper /mnt/work /mnt/root
mount -t overlay overlay -o "lowerdir=$1,upperdir=/mnt/upper,workdir=/mnt/work" /mnt/root
mount -t proc proc /mnt/root/proc
mount --rbind /dev /mnt/root/dev
touch /mnt/root/usr/bin/node
mount --bind "$2" /mnt/root/usr/bin/node
shift
exec "$@"`;
const ROOT = '/mnt/root';
const TICKS_PER_SECOND = 100;

type Mode = 'audit' | 'enforce';

interface Tool {
  readonly name: string;
  readonly words: (mode: Mode) => readonly string[];
}

const at = (name: string) => `${PLACE}/${name}`;
const TOOLS: readonly Tool[] = [
  { name: 'bare system calls', words: (mode) => ['node', at('bare.mjs'), mode] },
  { name: 'opsbro', words: (mode) => ['node', at('keep-rules.mjs'), PLACE, at(`${mode}.yaml`)] },
  {
    name: 'cfengine3',
    words: (mode) => ['cf-agent', '-K', '-f', at('all.cf'), ...(mode === 'audit' ? ['-n'] : [])],
  },
  {
    name: 'puppet-agent',
    words: (mode) => ['puppet', 'apply', at('all.pp'), ...(mode === 'audit' ? ['--noop'] : [])],
  },
  {
    name: 'ansible-core',
    words: (mode) => ['ansible-playbook', at('all.yml'), ...(mode === 'audit' ? ['--check'] : [])],
  },
];

async function main(): Promise<void> {
  const [, script = '', first, ...words] = process.argv;
  if (first !== INSIDE) {
    const inside = [process.execPath, ...process.execArgv, script, INSIDE, first ?? '3'];
    const shell = ['sh', '-c', MOUNTS, 'sh', await peerRoot(), ...inside];
    process.exitCode =
      spawnSync('unshare', ['--mount', ...shell], { stdio: 'inherit' }).status ?? 1;
    return;
  }
  await prepare();
  const [asked = '3'] = words;
  if (asked === 'agent') measureAgent();
  else for (const tool of TOOLS) measure(tool, Number(asked));
  console.info(`load ${loadavg()[0]?.toFixed(1)}`);
}

async function prepare(): Promise<void> {
  const place = join(ROOT, PLACE);
  const put = (name: string, text: string) =>
    writeFileSync(join(place, name), text, { mode: 0o600 });
  mkdirSync(join(place, 'files'), { recursive: true });
  mkdirSync(join(place, 'owner'));
  await buildRuleKeeper(place, new URL('./compliance/rule-keeper.ts', import.meta.url));
  put('owner/allowlist.yaml', 'enforce: ["*"]\nfiles: [/]\n');
  put('audit.yaml', ownRules('audit'));
  put('enforce.yaml', ownRules('enforce'));
  put('bare.mjs', bareScript());
  put('all.pp', puppetManifest());
  put('all.yml', ansiblePlaybook());
  put('all.cf', cfenginePolicy());
  const masterfiles = 'usr/share/cfengine3/masterfiles/modules/packages/vendored/apt_get.mustache';
  const module = readFileSync(join(ROOT, masterfiles), 'utf8');
  put('apt_get', module.replace('{{{bootstrapped}}}', ''));
  chmodSync(join(place, 'apt_get'), 0o755);
}

function measure({ name, words }: Tool, repeats: number): void {
  const phases = [
    { what: 'audit, 25 drifted', mode: 'audit', left: DRIFTED },
    { what: 'mend 25', mode: 'enforce', left: 0 },
    { what: 'audit, none drifted', mode: 'audit', left: 0 },
  ] as const;
  const took = phases.map(() => ({ wall: [] as number[], cpu: [] as number[] }));
  for (let repeat = 0; repeat < repeats; repeat += 1) {
    drift();
    for (const [index, { what, mode, left }] of phases.entries()) {
      const { wallSeconds, cpuSeconds, said } = run(words(mode));
      const drifted = FILES.filter((file) => (statSync(join(ROOT, file)).mode & 0o777) !== 0o640);
      if (drifted.length !== left) {
        throw new Error(`${name}, ${what}: ${drifted.length} files differ, not ${left}\n${said}`);
      }
      took[index]?.wall.push(wallSeconds);
      took[index]?.cpu.push(cpuSeconds);
    }
  }
  const cells = took.map(({ wall, cpu }) => {
    return `${percentile(wall, 0.5).toFixed(2)} s (${percentile(cpu, 0.5).toFixed(2)})`;
  });
  console.info(`| ${[name, ...cells].join(' | ')} |`);
}

function drift(): void {
  for (const [index, file] of FILES.entries()) {
    writeFileSync(join(ROOT, file), '');
    chmodSync(join(ROOT, file), index < DRIFTED ? 0o666 : 0o640);
  }
}

const AGENT_RULES = 500;
const AGENT_RUNS = 6;
const AGENT_PAUSE_MS = 5_000;

/** A running agent audits periodically, after other processes have evicted its caches. */
function measureAgent(): void {
  drift();
  for (const file of FILES) chmodSync(join(ROOT, file), 0o640);
  const rules = ownRules('audit')
    .split('\n')
    .filter((line) => line.startsWith('  - '));
  const half = Array.from({ length: AGENT_RULES / 2 }, (_, index) => rules[index % rules.length]);
  writeFileSync(join(ROOT, at('half.yaml')), `summary: x\nrules:\n${half.join('\n')}\n`);
  const runs = [String(AGENT_RUNS), String(AGENT_PAUSE_MS)];
  const programs = {
    [`${AGENT_RULES} rules`]: ['keep-rules.mjs', PLACE, `${at('half.yaml')},${at('half.yaml')}`],
    '80 rules': ['keep-rules.mjs', PLACE, at('audit.yaml')],
    'the bare calls of 80': ['bare.mjs', 'audit'],
  };
  for (const [name, [program = '', ...words]] of Object.entries(programs)) {
    const tookMs = JSON.parse(run(['node', at(program), ...words, ...runs]).said) as number[];
    const [low, median, high] = [0, 0.5, 1].map((share) => percentile(tookMs, share).toFixed(1));
    console.info(`${name}: ${median} ms of a processor a run (${low} to ${high})`);
  }
}

function run(words: readonly string[]) {
  const [beginMs, before] = [performance.now(), childSeconds()];
  const { status, stdout, stderr } = spawnSync('chroot', [ROOT, ...words], {
    encoding: 'utf8',
    env: {
      NODE_ENV: 'production',
      PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
      HOME: '/root',
      LC_ALL: 'C.UTF-8',
    },
  });
  const wallSeconds = (performance.now() - beginMs) / 1_000;
  if (status !== 0) throw new Error(`${words.join(' ')} ended with ${status}\n${stdout}${stderr}`);
  return { wallSeconds, cpuSeconds: childSeconds() - before, said: stdout };
}

/** CPU time of all exited children and their descendants, see proc_pid_stat(5). */
function childSeconds(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

await main();
