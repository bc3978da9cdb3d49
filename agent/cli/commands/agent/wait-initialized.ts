import { defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';
import { waitInitialized } from '../../wait-initialized';

export default defineCommand({
  path: 'agent wait-initialized',
  summary: 'Wait until the agent has run all collectors. Exits 2 on timeout.',
  options: { timeout: timeoutOption(30_000) },
  arguments: {},
  async run(given) {
    const reason = await waitInitialized(given, given.options.timeout);
    if (reason !== '') {
      given.out.error(`Timed out. ${reason}`);
      return 2;
    }
    given.out.line('The agent is initialized.');
    return 0;
  },
});
