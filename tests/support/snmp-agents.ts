import { execFile, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const COMMUNITY = 'hush-c0mmunity';
export const RECORDINGS = '/usr/share/doc/snmpsim/examples/data';
export const hasSnmpTools = ['/usr/sbin/snmpd', '/usr/bin/snmpwalk', '/usr/bin/snmpsimd'].every(
  (path) => existsSync(path),
);

export interface SnmpAgent extends AsyncDisposable {
  readonly address: string;
  /** Suspends or resumes the process. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void;
  /** Changes a writable integer. */
  set(oid: string, value: number): Promise<void>;
  /** The values that `snmpwalk` prints, by row index. */
  walk(oid: string, community?: string): Promise<Map<string, string>>;
}

const run = promisify(execFile);
const START_MS_MAX = 90_000;

/** Starts Net-SNMP's agent on loopback. */
export function startSnmpd(
  config: readonly string[] = [],
  flags: readonly string[] = [],
): Promise<SnmpAgent> {
  return start(COMMUNITY, (directory, address) => {
    const file = join(directory, 'test.conf');
    const access = [`rocommunity ${COMMUNITY} 127.0.0.1`, 'rwcommunity writer 127.0.0.1'];
    writeFileSync(file, [...access, ...config, ''].join('\n'));
    return ['/usr/sbin/snmpd', '-f', '-r', '-C', '-c', file, ...flags, `udp:${address}`];
  });
}

/** Starts an agent that has only the given ports, all up, and none of this host's hardware. */
export function startSwitch(
  ports: readonly string[],
  more: readonly string[] = [],
): Promise<SnmpAgent> {
  const rows = ports.flatMap((name, at) =>
    [
      `1.3.6.1.2.1.2.2.1.3.# integer 6`,
      `1.3.6.1.2.1.2.2.1.7.# integer 1`,
      `-rw ${operStatus('#')} integer 1`,
      `1.3.6.1.2.1.2.2.1.10.# counter 1000`,
      `1.3.6.1.2.1.2.2.1.14.# counter 0`,
      `1.3.6.1.2.1.2.2.1.16.# counter 2000`,
      `1.3.6.1.2.1.2.2.1.20.# counter 0`,
      `1.3.6.1.2.1.31.1.1.1.1.# octet_str "${name}"`,
      `1.3.6.1.2.1.31.1.1.1.15.# uinteger 1000`,
      `1.3.6.1.2.1.31.1.1.1.18.# octet_str "${at === 0 ? '<b>uplink</b>' : name}"`,
    ].map((line) => `override ${line.replace('#', String(at + 1))}`),
  );
  const config = ['sysName switch-1', ...rows, ...more.map((line) => `override ${line}`)];
  return startSnmpd(config, ['-I', 'override,vacm_conf,system_mib']);
}

export function operStatus(index: number | string): string {
  return `1.3.6.1.2.1.2.2.1.8.${index}`;
}

/** Starts the simulator. Each recording is served under its name as the community. */
export function startSnmpsim(recordings: Readonly<Record<string, Uint8Array>>): Promise<SnmpAgent> {
  return start(Object.keys(recordings)[0] ?? '', (directory, address) => {
    // As root, it insists on changing to another user.
    const user =
      process.getuid?.() === 0 ? ['--process-user=nobody', '--process-group=nogroup'] : [];
    const [data, cache] = [join(directory, 'data'), join(directory, 'cache')];
    for (const path of [data, cache]) mkdirSync(path);
    for (const path of [directory, data]) chmodSync(path, 0o755);
    chmodSync(cache, 0o777);
    for (const [name, content] of Object.entries(recordings))
      writeFileSync(join(data, `${name}.snmprec`), content);
    return [
      ...['/usr/bin/snmpsimd', '--v2c-arch', '--logging-method=null', ...user],
      ...[`--data-dir=${data}`, `--cache-dir=${cache}`, `--agent-udpv4-endpoint=${address}`],
    ];
  });
}

async function start(
  community: string,
  commandOf: (directory: string, address: string) => string[],
): Promise<SnmpAgent> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-snmp-'));
  const address = `127.0.0.1:${await freeUdpPort()}`;
  const env = {
    PATH: process.env.PATH,
    HOME: directory,
    MIBS: '',
    SNMP_PERSISTENT_DIR: join(directory, 'state'),
  };
  const [program = '', ...words] = commandOf(directory, address);
  const child = spawn(program, words, { env, stdio: 'ignore' });
  const exited = once(child, 'exit');
  const tool = (name: string, secret: string, ...rest: string[]) =>
    run(name, ['-v2c', '-c', secret, '-OnqetU', '-t2', address, ...rest], { env });
  const agent: SnmpAgent = {
    address,
    signal: (name) => void child.kill(name),
    set: async (oid, value) => void (await tool('snmpset', 'writer', oid, 'i', String(value))),
    async walk(oid, secret = community) {
      const { stdout } = await tool('snmpwalk', secret, oid);
      const lines = [...stdout.matchAll(/^\.([\d.]+) "?(.*?)"?$/gm)];
      return new Map(
        lines.map(([, found = '', value = '']) => [found.slice(oid.length + 1), value]),
      );
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
  const deadlineMs = performance.now() + START_MS_MAX;
  const probe = ['-v2c', '-c', community, '-t0.3', '-r0', address, '1.3.6.1.2.1.1.2.0'];
  while (!(await run('snmpget', probe, { env }).catch(() => undefined))) {
    if (child.exitCode === null && performance.now() < deadlineMs) continue;
    await agent[Symbol.asyncDispose]();
    throw new Error(`${program} did not start`);
  }
  return agent;
}

async function freeUdpPort(): Promise<number> {
  const socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(resolve));
  return port;
}
