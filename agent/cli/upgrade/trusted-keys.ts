import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { allowsUpgrades } from '@/agent/config/allows-upgrades';
import { type ConfigInputs, configFilePath, loadConfig } from '@/agent/config/load-config';
import { AppError } from '@/common/base/errors';

const OTHERS_MAY_WRITE = 0o022;

/** @throws {AppError} FORBIDDEN unless root has opted in to upgrades */
export function trustedKeys(inputs: ConfigInputs): readonly string[] {
  const config = loadConfig(inputs);
  if (!allowsUpgrades(config)) {
    throw new AppError(
      'FORBIDDEN',
      'This host does not allow agent upgrades. Run "opsbro agent allow --upgrade-key KEY" on it.',
    );
  }
  const file = configFilePath(inputs);
  for (const path of [file, join(dirname(file), 'local.json')]) requireRootOnly(path);
  return config.upgrades.keys;
}

function requireRootOnly(path: string): void {
  if (!existsSync(path)) return;
  const { uid, mode } = statSync(path);
  if (uid === 0 && (mode & OTHERS_MAY_WRITE) === 0) return;
  throw new AppError(
    'FORBIDDEN',
    `upgrades.keys is not trusted, because other users can write to ${path}. Run "chown root ${path} && chmod go-w ${path}".`,
  );
}
