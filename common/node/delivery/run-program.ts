import { spawn } from 'node:child_process';
import type { ExecRequest } from '@/common/alerting/channels/channel-request';
import { type DeliveryOutcome, misconfigured } from './delivery-outcome';

const TIMEOUT_MS = 30_000;
/** Limits the wait for output, which background children may hold open. */
const OUTPUT_MS = 500;
const OUTPUT_LENGTH_MAX = 2_000;
/** `EX_TEMPFAIL`, and a shell's codes for a command that is not executable or not found. */
const RETRY_CODES: readonly number[] = [75, 126, 127];
/** The program does not inherit this process's environment. */
const ENVIRONMENT = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  LC_ALL: 'C.UTF-8',
  NODE_ENV: 'production',
} as const;

/**
 * Runs a locally allowlisted program without a shell. Exit code 0 means delivered, those in
 * `RETRY_CODES` mean retry, and any other means rejected.
 * @param allowed absolute program paths, which the dashboard and packs cannot extend
 */
export async function runProgram(
  { argv, env, stdin }: ExecRequest,
  allowed: readonly string[],
): Promise<DeliveryOutcome> {
  const [program, ...rest] = argv;
  if (!allowed.includes(program)) {
    return misconfigured(
      `${program} is not allowed on this host; add it to OPSBRO_ALERTS_PROGRAMS on the server, or to alerts.programs in agent.yaml.`,
    );
  }
  return new Promise((resolve) => {
    const child = spawn(program, rest, {
      env: { ...ENVIRONMENT, ...env },
      cwd: '/',
      shell: false,
      // Use a separate process group so that children are killed with it.
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    const patience = AbortSignal.timeout(TIMEOUT_MS);
    const end = () => killGroup(child.pid);
    patience.addEventListener('abort', end);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        if (output.length < OUTPUT_LENGTH_MAX) output += text.slice(0, OUTPUT_LENGTH_MAX);
      });
    }
    const settle = (outcome: DeliveryOutcome) => {
      patience.removeEventListener('abort', end);
      resolve(outcome);
    };
    child.on('error', (error) => settle(misconfigured(`Cannot run ${program}: ${codeOf(error)}.`)));
    child.on('exit', () => {
      AbortSignal.timeout(OUTPUT_MS).addEventListener('abort', () => {
        for (const stream of [child.stdout, child.stderr]) stream.destroy();
      });
    });
    child.on('close', (code) => settle(outcomeOf(code, output, patience.aborted)));
    // The program may exit without reading stdin.
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
  });
}

function outcomeOf(code: number | null, output: string, isLate: boolean): DeliveryOutcome {
  const detail = output
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 300);
  if (isLate)
    return {
      is: 'failed',
      response: `The program timed out after ${TIMEOUT_MS / 1_000} s and was terminated.`,
    };
  if (code === 0) return { is: 'delivered', response: detail || 'exit code 0' };
  const words = code === null ? 'The program was killed' : `The program exited with code ${code}`;
  const is = code === null || RETRY_CODES.includes(code) ? 'failed' : 'refused';
  return { is, response: detail === '' ? `${words}.` : `${words}: ${detail}` };
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

function codeOf(error: Error): string {
  return 'code' in error ? String(error.code) : error.name;
}
