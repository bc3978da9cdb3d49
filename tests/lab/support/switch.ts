import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('switch.py', import.meta.url));

/** Why the switch is unavailable. */
export function lacksSwitch(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  if (!existsSync('/dev/net/tun')) return 'needs /dev/net/tun';
  if (!existsSync('/usr/bin/python3')) return 'needs Python 3';
  return existsSync('/usr/sbin/ip') || existsSync('/sbin/ip') ? undefined : 'needs iproute2';
}

/** Hosts on a switch with programmable loss, delay, duplication and partitions. */
export interface Switch extends AsyncDisposable {
  /** @returns the `ip netns` name */
  namespace(port: number): string;
  address(port: number): string;
  /** This host's address on the switch. It uses the last port. */
  readonly ownAddress: string;
  /**
   * Sends a command, see switch.py.
   * @returns the response
   */
  tell(line: string): Promise<string>;
}

/**
 * @param name namespace prefix, followed by each host's number
 * @param prefix address prefix, such as `10.77`
 */
export async function openSwitch(name: string, ports: number, prefix: string): Promise<Switch> {
  const address = (port: number) => `${prefix}.${(port + 1) >> 8}.${(port + 1) & 255}`;
  const child = spawn('python3', [PROGRAM, name, String(ports), prefix], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  hurry(child.pid);
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const answer = async () => {
    const { value, done } = await answers.next();
    if (done === true) throw new Error('The switch came to its end.');
    return value;
  };
  await answer();
  return {
    namespace: (port) => `${name}${port}`,
    address,
    ownAddress: address(ports),
    async tell(line) {
      child.stdin.write(`${line}\n`);
      return await answer();
    },
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      await ended;
    },
  };
}

/** CPU load from the hosts must not slow down the switch. */
function hurry(pid: number | undefined): void {
  try {
    if (pid !== undefined) setPriority(pid, -10);
  } catch {
    // Some environments deny this even to root.
  }
}
