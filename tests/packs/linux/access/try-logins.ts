// Runs as process 1 of private mount, network and PID namespaces; see run-logins.ts.
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
import { createSystemHost } from '@/agent/collectors/system-host';
import type { AccountInventory, HostAccount, Verdict } from '@/common/fleet/host-account';
import { systemClock } from '@/common/node/system-clock';
import { accountInventory } from '@/packs/linux/access/account-inventory';
import { type HostFile, KEY_NAMES, type KeyName, type LoginHost, PASSWORD } from './login-host';

export interface LoginResult {
  readonly inventory: AccountInventory;
  /** The claims that the real programs contradicted. */
  readonly wrong: readonly string[];
  readonly trialCount: number;
  /** What a second and a third scan started. The third follows a change that concerns neither program. */
  readonly laterPrograms: readonly string[];
  /** What the first scan left in /var/log or /var/mail. */
  readonly written: readonly string[];
}

const OWN = '/run/trial';
const STOCK =
  'pam.d security ld.so.cache alternatives debian_version os-release login.defs services protocols';
const KEY_TYPES: Readonly<Record<KeyName, string>> = {
  ed: 'ed25519',
  other: 'ed25519',
  ecdsa: 'ecdsa',
  rsa: 'rsa -b 2048',
  shortRsa: 'rsa -b 1024',
  dsa: 'dsa',
};

const sh = (script: string): string => execFileSync('sh', ['-ec', script], { encoding: 'utf8' });

function prepare(): Map<string, string> {
  if (process.pid !== 1)
    throw new Error('This program replaces /etc, so it needs its own namespaces.');
  sh(`ip link set lo up; mount -n -t tmpfs -o mode=755 none /run; mkdir -m 755 /run/sshd ${OWN} ${OWN}/etc
    cd /etc; for name in ${STOCK}; do [ ! -e $name ] || cp -aL $name ${OWN}/etc/ 2>/dev/null || :; done
    rm -rf ${OWN}/etc/alternatives; sed -i 's/^auth.*pam_unix.so/& nodelay/' ${OWN}/etc/pam.d/*
    for path in /etc /home /var/log /var/mail /var/lib; do mount -n -t tmpfs -o mode=755 none $path; done
    echo root:x:0:0::/:/bin/sh >/etc/passwd; cd ${OWN}; ssh-keygen -q -t ed25519 -N '' -f host
    printf '#!/bin/sh\\necho "${PASSWORD}"\\n' >askpass; chmod 755 askpass`);
  return new Map(
    KEY_NAMES.map((name) => {
      // OpenSSH 10 has no DSA, so there the key is only a line that sshd must ignore.
      const fallback = `ssh-dss ${Buffer.from('\0\0\0\x07ssh-dss'.padEnd(90, '\0')).toString('base64')}`;
      const text =
        sh(`cd ${OWN}; ssh-keygen -q -t ${KEY_TYPES[name]} -N '' -C '' -f ${name} 2>/dev/null &&
        cat ${name}.pub || echo ${fallback}`);
      return [name, text.trim()];
    }),
  );
}

function write(file: HostFile, keys: ReadonlyMap<string, string>): void {
  const { path, text, link, isPrefix, uid = 0, gid = 0 } = file;
  fs.mkdirSync(text === undefined && link === undefined ? path : dirname(path), {
    recursive: true,
  });
  if (link !== undefined) {
    fs.symlinkSync(link, path);
    return;
  }
  if (text !== undefined) {
    const rest = isPrefix ? fs.readFileSync(path, 'latin1') : '';
    fs.writeFileSync(
      path,
      text.replace(/\{\{(\w+)\}\}/g, (_, name) => keys.get(name) ?? '') + rest,
      'latin1',
    );
  }
  fs.chownSync(path, uid, gid);
  fs.chmodSync(path, file.mode ?? (text === undefined ? 0o755 : 0o644));
}

function succeeds(
  [program = '', ...words]: readonly string[],
  expected: string,
): Promise<boolean | undefined> {
  const env = { ...process.env, SSH_ASKPASS: `${OWN}/askpass`, SSH_ASKPASS_REQUIRE: 'force' };
  return new Promise((resolve, reject) => {
    const child = execFile(program, words, { env, timeout: 60_000 }, (error, stdout, stderr) => {
      if (error?.killed) reject(new Error(`${program} ${words.join(' ')} timed out`));
      // An account with an empty password can get in before its key is tried.
      const isKeyUnused =
        words.includes('PreferredAuthentications=publickey') && /using "none"/.test(stderr);
      resolve(isKeyUnused ? undefined : stdout.split('\n').includes(expected));
    });
    child.stdin?.on('error', () => undefined).end(`${PASSWORD}\n`);
  });
}

function logsIn(
  name: string,
  from: string,
  options: readonly string[],
): Promise<boolean | undefined> {
  const all = [
    ...[
      'StrictHostKeyChecking=no',
      'UserKnownHostsFile=/dev/null',
      'KexAlgorithms=curve25519-sha256',
    ],
    ...[
      'NumberOfPasswordPrompts=1',
      'IdentitiesOnly=yes',
      'LogLevel=VERBOSE',
      `BindAddress=${from}`,
      ...options,
    ],
  ].flatMap((option) => ['-o', option]);
  return succeeds(
    ['ssh', '-n', '-F', '/dev/null', ...all, `${name}@127.0.0.1`, 'echo $((6 * 7))'],
    '42',
  );
}

interface Trial {
  readonly label: string;
  readonly claim: Verdict;
  run(): Promise<boolean | undefined>;
}

/** A key that is not listed cannot log in, unless the node is unknown. */
function keyClaim(account: HostAccount | undefined, line: string, hasGaps: boolean): Verdict {
  const fingerprint = fingerprintOf(line.split(' ')[1] ?? '');
  const listed = account?.keys.find((key) => key.fingerprint === fingerprint);
  if (listed?.isUsable) return 'yes';
  if (account === undefined || account.keyLogin === 'no') return 'no';
  return listed === undefined && !hasGaps ? 'no' : 'unknown';
}

function trialsOf(
  host: LoginHost,
  inventory: AccountInventory,
  keys: ReadonlyMap<string, string>,
): Trial[] {
  const { from = '127.0.0.1' } = host;
  return Object.entries(host.trials).flatMap(([name, own]): Trial[] => {
    const account = inventory.accounts.find((each) => each.name === name);
    const byPassword = (method: string) =>
      logsIn(name, from, [`PreferredAuthentications=${method}`]);
    const asUser = [
      'setpriv',
      '--reuid',
      name,
      '--regid',
      sh(`id -g ${name}`).trim(),
      '--init-groups',
    ];
    const sudo: Trial = {
      label: `${name} admin`,
      claim: account?.admin ?? 'no',
      run: () => succeeds([...asUser, 'sudo', '-k', '-S', '-u', 'root', '/usr/bin/whoami'], 'root'),
    };
    return [
      ...own.map((key) => ({
        label: `${name} key ${key}`,
        claim: keyClaim(account, keys.get(key) ?? '', inventory.gaps.length > 0),
        run: () =>
          logsIn(name, from, [
            ...['PreferredAuthentications=publickey', `IdentityFile=${OWN}/${key}`],
            ...(key === 'dsa' && fs.existsSync(`${OWN}/dsa`)
              ? ['PubkeyAcceptedKeyTypes=+ssh-dss']
              : []),
          ]),
      })),
      {
        label: `${name} password`,
        claim: account?.passwordLogin ?? 'no',
        run: async () => (await byPassword('password')) || byPassword('keyboard-interactive'),
      },
      ...(name === 'root' ? [] : [sudo]),
    ];
  });
}

async function listen(words: readonly string[]): Promise<() => Promise<unknown>> {
  const sshd = spawn('/usr/sbin/sshd', ['-D', '-e', '-h', `${OWN}/host`, ...words]);
  const ended = once(sshd, 'exit');
  let log = '';
  const isListening = await new Promise<boolean>((resolve, reject) => {
    sshd.stderr.on('data', (chunk) => {
      log += chunk;
      if (log.includes('Server listening')) resolve(true);
      // OpenSSH 9.2 rejects "any" after another AuthenticationMethods line. Nobody can log in then.
      if (log.includes('"any" must appear alone')) resolve(false);
    });
    sshd.once('close', () => reject(new Error(`sshd did not start: ${log}`)));
  });
  if (!isListening) return () => ended;
  // It then sets its title and writes its PID.
  while (!fs.existsSync('/run/sshd.pid') || fs.statSync('/run/sshd.pid').size === 0)
    await new Promise((resolve) => setTimeout(resolve, 2));
  return () => {
    sshd.kill();
    return ended;
  };
}

async function tryHost(host: LoginHost, keys: ReadonlyMap<string, string>): Promise<LoginResult> {
  sh(
    `rm -rf /etc/* /home/* /var/log/* /var/mail/* /run/sshd.pid /run/faillock /run/sudo; cp -a ${OWN}/etc/. /etc`,
  );
  for (const file of host.files) write(file, keys);
  // OpenSSH 9.8 and later refuse a client after its failed logins.
  const penalties = fs.existsSync('/usr/lib/openssh/sshd-session')
    ? ['-oPerSourcePenalties=no']
    : [];
  const stop = await listen([...penalties, ...(host.sshdArguments ?? [])]);
  const system = createSystemHost(systemClock);
  const { run } = system;
  const signal = new AbortController().signal;
  const inventory = await accountInventory(system, signal);
  const written = ['/var/log', '/var/mail'].flatMap((path) => fs.readdirSync(path));
  const laterPrograms: string[] = [];
  system.run = (words, limits) => {
    laterPrograms.push(words[0] ?? '');
    return run(words, limits);
  };
  await accountInventory(system, signal);
  fs.appendFileSync('/etc/group', 'unrelated:x:4242:\n');
  await accountInventory(system, signal);
  const trials = trialsOf(host, inventory, keys).filter(({ claim }) => claim !== 'unknown');
  const results = await Promise.all(trials.map((trial) => trial.run()));
  await stop();
  const wrong = trials
    .filter(({ claim }, at) => results[at] === (claim !== 'yes'))
    .map(({ label, claim }) => `${label}: claimed ${claim}`);
  return { inventory, wrong, trialCount: trials.length, laterPrograms, written };
}

const hosts: LoginHost[] = JSON.parse(fs.readFileSync(0, 'utf8'));
const publicKeys = prepare();
for (const host of hosts)
  process.stdout.write(`${JSON.stringify(await tryHost(host, publicKeys))}\n`);
