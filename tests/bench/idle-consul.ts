import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Subject, subjectOf } from './subjects';

const SERVER = '127.0.0.11';
const CLIENT = '127.0.0.12';

/** A Consul client without services, joined to a server of its own, which is not measured. */
export async function startConsul(program: string, directory: string): Promise<Subject> {
  const start = (name: string, address: string, ...flags: string[]): Subject => {
    const own = [`-node=${name}`, `-bind=${address}`, `-client=${address}`];
    const settings = [`-data-dir=${join(directory, name)}`, '-hcl=disable_update_check=true'];
    const child = spawn(program, ['agent', ...own, ...settings, ...flags], { stdio: 'ignore' });
    return subjectOf(`Consul ${name}`, child);
  };
  const server = start('server', SERVER, '-server', '-bootstrap');
  await sleep(3_000);
  const client = start('client', CLIENT, `-retry-join=${SERVER}`, '-retry-interval=1s');
  const stop = async (): Promise<void> => {
    await client.stop();
    await server.stop();
  };
  await sleep(15_000);
  try {
    const nodes = execFileSync(program, ['catalog', 'nodes', `-http-addr=${CLIENT}:8500`]);
    if (!nodes.includes(CLIENT)) throw new Error('The Consul client did not join its server.');
  } catch (error) {
    await stop();
    throw error;
  }
  return { ...client, stop };
}
