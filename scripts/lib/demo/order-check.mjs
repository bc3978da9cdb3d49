// Without the shop, each demo agent has a local check that the `check` incident can fail.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** @type {(directory: string) => string} */
const failureFile = (directory) => join(directory, 'orders-fail');

/**
 * Adds or removes the check's local pack.
 * @param {string} directory the agent's data directory
 * @param {boolean} isWanted
 */
export function writeOrderCheck(directory, isWanted) {
  const pack = join(directory, 'packs/local/demo');
  rmSync(pack, { recursive: true, force: true });
  setOrderFailure(directory, false);
  if (!isWanted) return;
  mkdirSync(join(pack, 'checks'), { recursive: true, mode: 0o700 });
  writeFileSync(
    join(pack, 'pack.yaml'),
    'name: demo\nversion: 1.0.0\nsummary: A check for simulated incidents.\n',
  );
  const check = {
    summary: 'Order processing. The demo makes this check fail on request.',
    critical_if: `file_exists(${JSON.stringify(failureFile(directory))})`,
    critical_output: 'No orders processed in the last minute',
    ok_output: 'Orders are being processed',
  };
  writeFileSync(join(pack, 'checks/orders.yaml'), JSON.stringify(check));
}

/** @param {string} directory @param {boolean} isFailing */
export function setOrderFailure(directory, isFailing) {
  if (isFailing) writeFileSync(failureFile(directory), '');
  else rmSync(failureFile(directory), { force: true });
}
