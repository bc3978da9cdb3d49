import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { OTHER_PACKS_ROLLOUT } from '@/common/packs/pack-revision';
import { isOpen } from '@/common/packs/rollout';
import { errorData } from '@/server/api/console/console-client';
import type { LocationOptions } from '../cli-locations';
import type { CliTools, JsonOption } from '../define-command';
import { shouldWait } from './await-deployment';

type Options = LocationOptions &
  JsonOption &
  Parameters<typeof shouldWait>[0] & { readonly scope: string };

const TIMEOUT_MS = 30 * MINUTE_MS;
const POLL_MS = 1_000;

/**
 * A scope has one rollout at a time. With `--wait`, a token that is limited to packs deploys after
 * the rollout of other packs, instead of failing.
 * @throws {AppError} CONFLICT if that rollout outlasts the timeout
 */
export async function afterOtherRollouts<Result>(
  tools: CliTools,
  options: Options,
  deploy: () => Promise<Result>,
): Promise<Result> {
  const untilMs = tools.clock.nowMs() + (options.timeout ?? TIMEOUT_MS);
  for (;;) {
    try {
      return await deploy();
    } catch (error) {
      if (!shouldWait(options) || errorData(error).reasonCode !== OTHER_PACKS_ROLLOUT) throw error;
    }
    await awaitEnd(tools, options, untilMs);
  }
}

async function awaitEnd(
  { client, clock, out }: CliTools,
  options: Options,
  untilMs: number,
): Promise<void> {
  const { scope, json } = options;
  for (;;) {
    const [last] = await client(options).api.rollouts.list.query({ scope });
    if (last === undefined || !isOpen(last.state)) return out.done();
    if (clock.nowMs() >= untilMs) {
      out.done();
      const message = `Timed out while revision ${last.revision} of ${scope} is being rolled out for other packs. Nothing was deployed. Try again when it has ended.`;
      throw new AppError('CONFLICT', message);
    }
    if (!json)
      out.step(`Waiting for the rollout of revision ${last.revision}, which changes other packs`);
    await sleep(POLL_MS);
  }
}
