import { readFile } from 'node:fs/promises';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { lostClaim, missedClaimPath } from '@/agent/cluster/raft/job-claims';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import { environmentVariables } from '@/agent/platform/env';
import { shellQuote } from '@/agent/platform/shell-quote';
import { type RaftStatus, raftStatus } from '@/common/fleet/raft-status';
import { systemClock } from '@/common/node/system-clock';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';

/** Not in cron's PATH. */
const COMMAND = '/usr/local/bin/opsbro';
/** Where the .deb and .rpm install it. */
const PACKAGED_COMMAND = '/usr/bin/opsbro';
/** An election or the agent's start must not count as drift. */
const PATIENCE_MS = 5_000;
const RETRY_MS = 500;
const STARTUP_SECONDS = 30;
const NO_QUORUM = 'no quorum';
const UNEXPIRED = '$1 == u && $8 + 0 > 0 && $8 * 86400 <= t { exit 1 }';

/** Shared by all rules and passes, so that an outage delays only one inspection. */
let outageSinceMs: number | undefined;

export type Job = Readonly<Record<'name' | 'schedule' | 'user' | 'command', string>>;

/** The command for a job that runs once per zone. Only root may use the agent's socket. */
export function zoneJobCommand({ name, schedule, user, command }: Job, agent = COMMAND): string {
  const lock = [agent, 'lock', `cron/${name}`, '--once-per', schedule, '--data', dataDirectory()];
  const line = (...words: string[]): string => [...lock, '--', ...words].map(shellQuote).join(' ');
  if (user === 'root') return line('/bin/sh', '-c', command);
  // A host where the user is missing or locked must leave the job to the others. su may let root
  // use an expired account.
  const unlocked = `cat /etc/shadow | awk -F: -v u=${shellQuote(user)} -v t=$(date +%s) '${UNEXPIRED}'`;
  return `${userGuard(user)}${unlocked} && ${line('su', '-s', '/bin/sh', '-c', `cd 2>/dev/null; ${command}`, user)}`;
}

function userGuard(user: string): string {
  return `id ${shellQuote(user)} >/dev/null && `;
}

/** Whether a crontab line is a zone job that root starts for this user. */
export function isZoneJobOf(user: string, line: string): boolean {
  return line.includes(` root ${userGuard(user)}`) && line.includes('/bin/opsbro lock cron/');
}

/** The path of the installed `opsbro` command. */
export async function agentCommand({ files }: MachineView): Promise<string | undefined> {
  for (const path of [COMMAND, PACKAGED_COMMAND])
    if ((await files.facts(path)) !== undefined) return path;
  return undefined;
}

/** Whether the job can claim a period now, and its last run was neither missed nor lost. */
export async function zoneJobFinding(name: string, machine: MachineView): Promise<Finding> {
  if ((await agentCommand(machine)) === undefined)
    return manualFinding(
      [{ what: COMMAND, expected: 'present', found: 'missing' }],
      'once_per_zone needs an installed agent',
    );
  const status = await settledStatus();
  if ('differences' in status) return status;
  return joinFindings([await missedFinding(name, status), await lostFinding(name, status)]);
}

async function settledStatus(): Promise<RaftStatus | Finding> {
  for (;;) {
    const status = await readStatus();
    if (!('differences' in status)) {
      outageSinceMs = undefined;
      return status;
    }
    outageSinceMs ??= systemClock.nowMs();
    const maySettle =
      status.differences[0]?.found === NO_QUORUM || process.uptime() < STARTUP_SECONDS;
    if (!maySettle || systemClock.nowMs() - outageSinceMs >= PATIENCE_MS) return status;
    await sleep(RETRY_MS);
  }
}

/** Uses the same socket as the job, so that an offline audit gives the same result. */
async function readStatus(): Promise<RaftStatus | Finding> {
  const drift = (found: string, fix: string): Finding =>
    manualFinding([{ what: 'Raft', expected: 'a leader', found }], `the job cannot run; ${fix}`);
  const socketPath = join(dataDirectory(), 'opsbro.sock');
  const body = await new Promise<unknown>((resolve, reject) => {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    get({ socketPath, signal, path: '/v1/raft', agent: false }, (response) =>
      resolve(json(response)),
    ).on('error', reject);
  }).catch(() => undefined);
  if (body === undefined)
    return drift(
      `no response from ${socketPath}`,
      'start the agent, with OPSBRO_DATA for another directory',
    );
  const status = raftStatus.safeParse(body).data;
  if (status === undefined)
    return drift(
      'not running',
      'enable Raft for the zone, or set raft.enabled and restart the agent',
    );
  if (status.cluster === '')
    return drift('no cluster', 'start the voters, or run "opsbro raft bootstrap"');
  return status.leader === null ? drift(NO_QUORUM, 'see "opsbro raft state"') : status;
}

async function lostFinding(name: string, { locks }: RaftStatus): Promise<Finding> {
  if (lostClaim(`cron/${name}`, locks) === undefined) return COMPLIANT;
  // A run's lease follows its claim by one request.
  await sleep(RETRY_MS);
  const status = await settledStatus();
  if ('differences' in status) return status;
  const lost = lostClaim(`cron/${name}`, status.locks);
  if (lost === undefined) return COMPLIANT;
  return manualFinding(
    [
      {
        what: `run at ${lost.name.split('/').at(-1)}`,
        expected: 'running or finished',
        found: 'no result',
      },
    ],
    `${lost.owner} was interrupted or is unreachable; check the job's work. The next run clears this`,
  );
}

async function missedFinding(name: string, { locks }: RaftStatus): Promise<Finding> {
  const path = missedClaimPath(dataDirectory(), `cron/${name}`);
  const claim = await readFile(path, 'utf8').catch(() => '');
  if (claim === '' || locks.some((lock) => lock.name === claim)) return COMPLIANT;
  return manualFinding(
    [{ what: `run at ${claim.split('/').at(-1)}`, expected: 'started', found: 'missed' }],
    `Raft was unavailable; run the command in /etc/cron.d/${name}, or wait for the next run`,
  );
}

function dataDirectory(): string {
  return environmentVariables().OPSBRO_DATA ?? SYSTEM_DATA_DIRECTORY;
}
