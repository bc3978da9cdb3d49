import { z } from 'zod';
import { ConfigError } from '@/agent/config/config-error';
import { version } from '@/agent/platform/version';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import { systemMachine } from '@/common/node/machine';
import { readSignedBuild } from '@/common/node/signed-build';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { type UpgradeResult, upgradeAgent } from '../../upgrade/upgrade-agent';

const STEADY_MS = 30_000;
const TIMEOUT_MS = 120_000;

function text(placeholder: string, description: string) {
  return z.string().meta({ placeholder, description }).optional();
}

function duration(description: string) {
  return z
    .string()
    .transform(parseDuration)
    .pipe(z.number(`expected ${DURATION_FORM}`))
    .meta({ placeholder: 'duration', description })
    .optional();
}

export default defineCommand({
  path: 'agent upgrade',
  summary: 'Upgrade to a signed build, and roll back if it does not run.',
  options: {
    to: text('version', 'Version to install. Default: the one in --from.'),
    from: text('dir', 'Directory with the signed build. Default: download it from the server.'),
    previous: text('dir', 'Directory with the signed .deb or .rpm of the installed version.'),
    steady: duration('Time that the new agent must stay healthy. Default: 30s.'),
    timeout: duration('Time that the new agent has to start and reconnect. Default: 2m.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, out, ...tools }) {
    const { from, previous, data, config } = options;
    let to = options.to ?? '';
    let result: UpgradeResult;
    try {
      if (to === '' && from !== undefined) to = readSignedBuild(from).version;
      result = await upgradeAgent({
        to,
        from,
        previous,
        steadyMs: options.steady ?? STEADY_MS,
        timeoutMs: options.timeout ?? TIMEOUT_MS,
        inputs: { ...tools, flags: { data, config } },
        machine: systemMachine(),
        progress: out.error,
      });
    } catch (error) {
      result = resultOf(error);
    }
    const { outcome, message } = result;
    const isSuccess = outcome === 'upgraded' || outcome === 'current';
    if (options.json) out.json({ outcome, from: version, to, message });
    else if (isSuccess) out.line(message);
    else out.error(message);
    return isSuccess ? 0 : 1;
  },
});

function resultOf(error: unknown): UpgradeResult {
  const isRefusal = AppError.is(error) || error instanceof ConfigError;
  return { outcome: isRefusal ? 'refused' : 'failed', message: messageOf(error) };
}
