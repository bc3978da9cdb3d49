import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import { detectServiceManager } from '../../service/detect-manager';

export default defineCommand({
  path: 'agent service-remove',
  summary: 'Remove the agent service. Keeps the program, key and data.',
  options: {},
  arguments: {},
  async run({ out }) {
    requireRoot('opsbro agent service-remove');
    const manager = detectServiceManager(systemMachine());
    const files = await manager.remove();
    if (files.length === 0) out.line(`The agent is not installed as a ${manager.name} service.`);
    for (const file of files) out.line(`Removed ${file}`);
    return 0;
  },
});
