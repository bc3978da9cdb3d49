import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must, type Ran, run } from '../../hosts/support/run';
import { diskImages, type Policy } from './disk-image';

/** Detects a guest that hangs; it is not a speed limit. */
const BOOT_MS_MAX = 600_000;
/** Includes a kernel update. */
const REBOOT_MS_MAX = 1_800_000;
const DISKS = ['a', 'b', 'c'];
const SUBNETS: Record<Policy, number> = { apparmor: 1, selinux: 2 };
const SSH_OPTIONS = [
  ...['BatchMode=yes', 'IdentitiesOnly=yes', 'LogLevel=ERROR', 'ConnectTimeout=30'],
  ...['StrictHostKeyChecking=no', 'UserKnownHostsFile=/dev/null', 'ServerAliveInterval=10'],
].flatMap((option) => ['-o', option]);

/** A virtual machine whose only neighbour is this one. It is always emulated, so that runs are alike. */
export class Guest implements AsyncDisposable {
  readonly address: string;
  /** This machine's address on the guest's network. */
  readonly gateway: string;
  readonly #policy: Policy;
  readonly #directory: string;
  readonly #consoleLog: string;
  readonly #tap: string;
  #key = '';
  #qemu: ChildProcess | undefined;
  /** One SSH connection carries all commands, because a login takes seconds. */
  #connection: ChildProcess | undefined;

  constructor(policy: Policy, directory: string, consoleLog: string) {
    this.#policy = policy;
    this.#directory = directory;
    this.#consoleLog = consoleLog;
    this.#tap = `obvm${SUBNETS[policy]}`;
    this.address = `10.232.${SUBNETS[policy]}.2`;
    this.gateway = `10.232.${SUBNETS[policy]}.1`;
  }

  /** Creates its disks and its network. */
  async create(): Promise<void> {
    const { disks, key } = await diskImages();
    this.#key = key;
    const create = ['create', '-q', '-f', 'qcow2'];
    await must('qemu-img', ...create, '-F', 'raw', '-b', disks[this.#policy], this.#path('root'));
    for (const name of DISKS) await must('qemu-img', ...create, this.#path(name), '512M');
    await must('ip', 'link', 'set', 'lo', 'up');
    await must('ip', 'tuntap', 'add', this.#tap, 'mode', 'tap');
    await must('ip', 'address', 'add', `${this.gateway}/24`, 'dev', this.#tap);
    await must('ip', 'link', 'set', this.#tap, 'up');
  }

  async powerOn(): Promise<void> {
    const options = { cwd: this.#directory, stdio: 'inherit' } as const;
    this.#qemu = spawn('qemu-system-x86_64', this.#hardware(), options);
    await this.#connect();
  }

  async cutPower(): Promise<void> {
    await end(this.#connection);
    await end(this.#qemu);
  }

  /** Runs something that reboots the guest, and waits until the next boot accepts a login. */
  async acrossReboot(cause: () => Promise<unknown>): Promise<void> {
    const readBootId = () => this.sh('cat /proc/sys/kernel/random/boot_id');
    const previous = await readBootId();
    const prompts = this.#loginPrompts();
    await end(this.#connection);
    await cause();
    // Polling with logins would take a fifth of the CPU from the update that precedes a reboot.
    const deadline = Date.now() + REBOOT_MS_MAX;
    while (this.#loginPrompts() === prompts && Date.now() < deadline) await sleep(1_000);
    await this.#connect();
    if ((await readBootId()) === previous)
      throw new Error(`The guest did not reboot. See ${this.#consoleLog}.`);
  }

  /** Runs a script as root. @returns its trimmed output */
  async sh(script: string): Promise<string> {
    const { code, output } = await this.attempt(script);
    if (code !== 0) throw new Error(`${script}\ncode ${code}\n${output}`);
    return output.trim();
  }

  attempt(script: string): Promise<Ran> {
    return run('ssh', [...this.#shared(), `root@${this.address}`, `set -e\n${script}`]);
  }

  /** Runs a command after a new login with the tests' key. */
  login(user: string, command: string): Promise<Ran> {
    return run('ssh', [...this.#ssh(), `${user}@${this.address}`, command]);
  }

  async upload(file: string, target: string): Promise<void> {
    const words = [...this.#shared(), `root@${this.address}`, `cat >${target}`];
    await must('sh', '-c', 'exec ssh "$@" <"$0"', file, ...words);
  }

  /** Sends a command to QEMU's monitor. */
  async monitor(command: string): Promise<void> {
    const socket = connect(this.#path('monitor')).resume();
    socket.write(`${command}\n`);
    await sleep(1_000);
    socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cutPower();
    await run('ip', ['link', 'delete', this.#tap]);
  }

  async #connect(): Promise<void> {
    for (const deadline = Date.now() + BOOT_MS_MAX; Date.now() < deadline; await sleep(3_000)) {
      if ((await this.login('root', 'systemctl is-system-running --wait || :')).code !== 0)
        continue;
      const words = [
        ...this.#shared(),
        '-o',
        'ServerAliveCountMax=12',
        '-M',
        '-N',
        `root@${this.address}`,
      ];
      await must('rm', '-f', this.#path('ssh'));
      this.#connection = spawn('ssh', words, { stdio: 'ignore' });
      return;
    }
    throw new Error(`The guest did not boot. See ${this.#consoleLog}.`);
  }

  /** The serial console shows one after each boot. */
  #loginPrompts(): number {
    return readFileSync(this.#consoleLog, 'latin1').split('guest login:').length - 1;
  }

  #ssh(): string[] {
    return ['-F', '/dev/null', '-i', this.#key, ...SSH_OPTIONS];
  }

  #shared(): string[] {
    return [...this.#ssh(), '-S', this.#path('ssh')];
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  #hardware(): string[] {
    const words = `-accel tcg -smp 1 -m 1536 -nodefaults -display none -vga std
      -monitor unix:monitor,server,nowait -serial chardev:console -device virtio-rng-pci
      -drive if=none,id=root,file=root,cache=unsafe -device virtio-blk-pci,drive=root,bootindex=1
      -netdev tap,id=net0,ifname=${this.#tap},script=no,downscript=no
      -device virtio-net-pci,netdev=net0,mac=52:54:00:00:0${SUBNETS[this.#policy]}:01,romfile=
      -netdev user,id=net1,restrict=on,ipv6=off
      -device virtio-net-pci,id=nic1,netdev=net1,mac=52:54:00:00:00:02,romfile=
      -object memory-backend-file,id=erst,mem-path=erst,size=64K,share=on -device acpi-erst,memdev=erst
      -device virtio-scsi-pci`;
    const disks = DISKS.map(
      (name) =>
        `-drive if=none,id=${name},file=${name},cache=unsafe -device scsi-hd,drive=${name},serial=lab-${name}`,
    );
    const log = ['-chardev', `file,id=console,path=${this.#consoleLog},append=on`];
    return [...log, ...[words, ...disks].join(' ').split(/\s+/)];
  }
}

async function end(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL')) await once(child, 'exit');
}
