import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { shellQuote } from '@/agent/platform/shell-quote';
import { AppError, messageOf } from '@/common/base/errors';

export interface SshOptions {
  readonly configFile?: string | undefined;
  readonly acceptNewHostKeys: boolean;
}

export interface RemoteCall {
  /** POSIX shell. It is visible in process lists. */
  readonly command: string;
  readonly input: string | Buffer;
  readonly onLine?: (line: string) => void;
}

const RESULT = 'opsbro-result: ';
const CALL_MS_MAX = 900_000;
const ERROR_LENGTH_MAX = 1_000;

/**
 * Runs a command through the system's ssh, without prompts.
 * @returns what it printed after `opsbro-result: `
 * @throws {AppError} with the error output of ssh or the command
 */
export async function runOverSsh(
  target: string,
  options: SshOptions,
  call: RemoteCall,
): Promise<string> {
  const settings = [
    `StrictHostKeyChecking=${options.acceptNewHostKeys ? 'accept-new' : 'yes'}`,
    ...['BatchMode=yes', 'ConnectTimeout=20', 'ServerAliveInterval=15', 'LogLevel=ERROR'],
    ...['ForwardAgent=no', 'ClearAllForwardings=yes', 'RequestTTY=no'],
    // Settings for interactive logins would conflict with the command.
    ...['RemoteCommand=none', 'PermitLocalCommand=no', 'ForwardX11=no'],
  ];
  const words = [
    ...(options.configFile === undefined ? [] : ['-F', options.configFile]),
    ...settings.flatMap((setting) => ['-o', setting]),
    ...['--', target, `sh -c ${shellQuote(call.command)}`],
  ];
  const ssh = spawn('ssh', words, { timeout: CALL_MS_MAX });
  let result: string | undefined;
  let errors = '';
  createInterface(ssh.stdout).on('line', (line) => {
    if (line.startsWith(RESULT)) result = line.slice(RESULT.length);
    else call.onLine?.(line);
  });
  ssh.stderr.on('data', (piece) => {
    errors = `${errors}${piece}`.slice(-ERROR_LENGTH_MAX);
  });
  // If ssh exits before it has read the input, its exit code reports the failure.
  ssh.stdin.on('error', () => undefined).end(call.input);
  const [code] = await once(ssh, 'close').catch((cause) => {
    throw new AppError(
      'NOT_FOUND',
      `Failed to run ssh (${messageOf(cause)}). Install the OpenSSH client.`,
      { cause },
    );
  });
  if (code === 0 && result !== undefined) return result;
  throw new AppError('UNREACHABLE', failureText(errors, code));
}

function failureText(errors: string, code: number | null): string {
  if (code === null) return `Timed out after ${CALL_MS_MAX / 60_000} minutes.`;
  if (errors.includes('Host key verification failed')) {
    return errors.includes('has changed')
      ? 'The host key has changed. Verify the new key, then update known_hosts.'
      : 'The host key is unknown. Add it to known_hosts, or use --accept-new-host-keys.';
  }
  if (errors.includes('sudo: ') && !errors.includes('opsbro: ')) {
    return `Connect as root, or as a user with passwordless sudo (${errors.trim()}).`;
  }
  const text = errors.split('opsbro: ').at(-1)?.replace(/\s+/g, ' ').trim();
  return text || `ssh exited with code ${code}.`;
}
