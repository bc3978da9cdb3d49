import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'patch return',
  summary: 'Return this host to DNS and generated files, without a server or health checks.',
  options: {},
  arguments: {},
  async run({ agent, out }) {
    const { wasDraining } = await (await agent()).endPatchTurn();
    out.line(wasDraining ? 'This host is back in service.' : 'This host was not drained.');
    return 0;
  },
});
