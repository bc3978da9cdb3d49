import { readFile } from 'node:fs/promises';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { missedClaimPath } from '@/agent/cluster/raft/job-claims';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import { environmentVariables } from '@/agent/platform/env';
import { shellQuote } from '@/agent/platform/shell-quote';
import { type RaftStatus, raftStatus } from '@/common/fleet/raft-status';
import { COMPLIANT, type Finding, manualFinding } from './define-rule-type';
import type { MachineView } from './machine-view';

/** Not in cron's PATH. */
const COMMAND = '/usr/local/bin/opsbro';
/** An election or the agent's start must not count as drift. */
const PATIENCE_MS = 5_000;
const RETRY_MS = 500;

type Job = Readonly<Record<'name' | 'schedule' | 'user' | 'command', string>>;

/** The command for a job that runs once per zone. Only root may use the agent's socket. */
export function zoneJobCommand({ name, schedule, user, command }: Job): string {
  const lock = [COMMAND, 'lock', `cron/${name}`, '--once-per', schedule, '--data', dataDirectory()];
  const line = (...words: string[]): string => [...lock, '--', ...words].map(shellQuote).join(' ');
  if (user === 'root') return line('/bin/sh', '-c', command);
  // A host without the user must leave the job to the others.
  return `id ${shellQuote(user)} >/dev/null && ${line('su', '-s', '/bin/sh', '-c', `cd 2>/dev/null; ${command}`, user)}`;
}

/** Whether that command can claim a period now, and the last one was claimed. */
export async function zoneJobFinding(name: string, { files }: MachineView): Promise<Finding> {
  if (((await files.link(COMMAND)) ?? (await files.facts(COMMAND))) === undefined)
    return manualFinding(
      [{ what: COMMAND, expected: 'present', found: 'missing' }],
      'once_per_zone needs an installed agent',
    );
  const patience = AbortSignal.timeout(PATIENCE_MS);
  for (;;) {
    const finding = await raftFinding(name);
    if (finding === COMPLIANT || patience.aborted) return finding;
    await sleep(RETRY_MS);
  }
}

/** Uses the same socket as the job, so that an offline audit gives the same result. */
async function raftFinding(name: string): Promise<Finding> {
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
  if (status === undefined) return drift('not running', 'set raft.enabled and restart the agent');
  if (status.cluster === '')
    return drift('no cluster', 'start the voters, or run "opsbro raft bootstrap"');
  return status.leader === null
    ? drift('no quorum', 'see "opsbro raft state"')
    : missedFinding(name, status);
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
