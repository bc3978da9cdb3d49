// The server runs this as a thread, to validate packs with the code that its agents run.
import { fileURLToPath } from 'node:url';
import { parentPort } from 'node:worker_threads';
import type { DeployedFiles } from '@/common/packs/pack-validation';
import { createDeploymentValidator } from './runtime/validate-deployment';

const validate = createDeploymentValidator(fileURLToPath(new URL('packs', import.meta.url)));

parentPort?.on('message', async (files: DeployedFiles) => {
  parentPort?.postMessage(await validate(files));
});
