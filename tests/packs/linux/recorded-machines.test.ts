import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Collector } from '@/agent/collectors/define-collector';
import { flatten } from '@/agent/collectors/flatten';
import { createSystemHost } from '@/agent/collectors/system-host';
import { systemClock } from '@/common/node/system-clock';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, recordedHost, recordedHostNames } from '../../support/recorded-host';

const FOLDER = fileURLToPath(new URL('../../../packs/linux/collectors/', import.meta.url));

async function linuxCollectors(): Promise<Collector[]> {
  const names = readdirSync(FOLDER).map((file) => file.replace('.ts', ''));
  // Vite would expand a template into a list of files, which its cache keeps after one is added.
  const paths = names.map((name) => `${process.cwd()}/packs/linux/collectors/${name}.ts`);
  return Promise.all(paths.map(async (path) => (await import(path)).default));
}

const collectors = await linuxCollectors();
const parameters = packParameters('linux');
const pairs = recordedHostNames().flatMap((machine) =>
  collectors.map((collector) => ({ machine, name: collector.name, collector })),
);

test.each(pairs)('$name matches its schema on $machine', async ({ machine, collector }) => {
  const host = recordedHost(machine);
  const outcome = await collectWith(parameters, collector, host, host.later(10_000));
  if (outcome.kind === 'data') {
    const { samples, facts } = flatten(collector.name, collector.shape, outcome.data);
    expect(samples.length > 0 || facts !== null).toBe(true);
    for (const { value } of samples) expect(value).toBeGreaterThan(-60);
  } else {
    expect(outcome.reason).toMatch(/\S{3}/);
  }
});

test.each(collectors)(
  '$name matches its schema on this host',
  async (collector) => {
    const host = createSystemHost(systemClock);
    // It reads the source code of every process, so other tests would determine its duration.
    const list = (path) =>
      path === '/proc' && collector.name === 'stale_programs'
        ? ['1', String(process.pid)]
        : host.list(path);
    const outcome = await collectWith(parameters, collector, { ...host, list });
    if (outcome.kind !== 'data') expect(outcome.reason).toMatch(/\S{3}/);
    else expect(() => flatten(collector.name, collector.shape, outcome.data)).not.toThrow();
  },
  30_000,
);
