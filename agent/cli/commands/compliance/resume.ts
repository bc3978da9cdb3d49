import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'compliance resume',
  summary: 'Resume allowed changes and reset remediation loops.',
  options: {},
  arguments: {},
  async run({ agent, out }) {
    const { reason } = await (await agent()).resumeChanges();
    out.line(reason === '' ? 'changes are resumed, subject to the enforcement allowlist' : reason);
    return reason === '' ? 0 : 1;
  },
});
