import { HOUR, MockProxmox } from './mock-proxmox';

/** A guest in a daily job, which succeeded at 02:00 yesterday. It is midnight. */
export async function backedUp(to = 'pbs', job: object = { storage: to }) {
  const pve = await MockProxmox.start();
  pve.guest(100);
  pve.storage = ['pbs', 'nas', 'local'].map((storage) => ({
    storage,
    shared: Number(storage !== 'local'),
    disk: 1,
    maxdisk: 9,
  }));
  pve.jobs = [{ id: 'daily', schedule: '02:00', all: 1, ...job }];
  const { log } = pve.backup({ 100: 'ok' }, { to, starttime: pve.now - 22 * HOUR });
  if (!('storage' in job))
    log[0] = log[0].replace(/ --storage.*/, 'dumpdir' in job ? ` --dumpdir ${to}` : '');
  return pve;
}

/** One run starts the listing, and the next one uses it. */
export async function later(pve: MockProxmox, seconds = HOUR): Promise<string[]> {
  pve.skip(seconds);
  return (await pve.run(2)).filter((change) => change.startsWith('backup-age'));
}

export const stateOf = (pve: MockProxmox) => pve.states('backup-age')['VM 100'];
