import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import logAlerts from '@/packs/system/collectors/log_alerts';
import { PackRig } from '../pack-rig';

/** A log alert for `ERROR` after its first run. `file` is its source's name or glob. */
export async function logAlert(log = {}, content: string | Buffer = 'ERROR old\n', others = {}) {
  const rig = new PackRig('system', logAlerts);
  const path = rig.write('app.log', content);
  for (const [name, text] of Object.entries(others)) rig.write(name, text);
  const { file = 'app.log', ...keys } = log;
  rig.watch = { log: { source: `${rig.directory}/${file}`, pattern: 'ERROR', ...keys } };
  const check = (delayMs?: number) => rig.check('watch', delayMs);
  const value = (name: string) =>
    rig.runner.tree('log_alerts').samples.find(({ series }) => series.path.endsWith(name)).value;
  expect(await check()).toMatch(/^ok: \S+ 0 lines/);
  // File times advance only with the kernel's tick.
  await sleep(12);
  return { rig, path, check, value, append: (text: string | Buffer) => appendFileSync(path, text) };
}
