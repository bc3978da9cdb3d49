import { createDeploymentValidator } from '@/agent/runtime/validate-deployment';
import { AppError } from '@/common/base/errors';
import { isRuleFile } from '@/common/metrics/rules/rule-file';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { readPackFolder } from '@/common/node/pack-folder';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import { NO_HOST_DEFINITIONS } from '@/common/packs/pack-validation';
import { serverFileWarnings } from '@/common/packs/server-file-warnings';
import { validateText } from '@/common/packs/validate-text';
import { errorOf } from '../packs/with-location';

export interface PushFaults {
  /** Errors in monitors and rule files, which only a server reads. */
  readonly serverFiles: readonly string[];
  /** The folder may still be valid on a host. */
  readonly others: readonly string[];
  /** For the files that only a server reads. */
  readonly warnings: readonly string[];
}

/** Why a server would reject a push of the folder to the global scope. */
export async function findPushFaults(folder: string, packsDirectory: string): Promise<PushFaults> {
  try {
    const { files, codeFiles } = readPackFolder(folder);
    const serverFiles: string[] = [];
    const others: string[] = [];
    const warnings: string[] = [];
    for (const file of files) {
      const isForServer = monitorNameOf(file.path) !== undefined || isRuleFile(file.path);
      const fault = errorOf(() => validateText(file, GLOBAL_SCOPE));
      if (fault === undefined) warnings.push(...serverFileWarnings(file));
      else (isForServer ? serverFiles : others).push(fault);
    }
    const validate = createDeploymentValidator(packsDirectory);
    const { faults } = await validate({ global: files, hosts: NO_HOST_DEFINITIONS, codeFiles });
    return { serverFiles, others: [...others, ...faults], warnings };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { serverFiles: [], others: [error.message], warnings: [] };
  }
}
