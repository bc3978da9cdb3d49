import { setTimeout as sleep } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import { defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS } from '../options';

const RETRY_MS = 1_000;
/** Longer than sent samples stay in the queue. */
const STALL_MS = 120_000;

export const COPY_SAMPLES_COMMANDS = [
  defineCommand({
    path: 'copy-samples',
    summary: 'Copy stored history to VictoriaMetrics, resuming an interrupted copy.',
    options: { ...SERVER_OPTIONS, restart: flag('Copy everything again.') },
    arguments: {},
    async run({ options, client, out, clock }) {
      const { copyHistory } = client(options).api.metrics;
      let status = await copyHistory.mutate({ restart: options.restart === true });
      let progressMs = clock.nowMs();
      let shown = '';
      for (; !status.isDone; status = await copyHistory.mutate({ restart: false })) {
        const { copiedSeries, totalSeries, waitingFor } = status;
        const text =
          waitingFor === null
            ? `Copied ${Math.floor((100 * copiedSeries) / totalSeries)} % of ${totalSeries} series`
            : 'Waiting for VictoriaMetrics';
        if (text !== shown && !options.json) out.line(text);
        shown = text;
        if (waitingFor === null) progressMs = clock.nowMs();
        else await sleep(RETRY_MS);
        if (clock.nowMs() - progressMs > STALL_MS) {
          throw new AppError('BUSY', `${waitingFor} Run this command again to resume.`);
        }
      }
      if (options.json) return out.json(status);
      out.line(`Copied ${status.copiedSeries} series; the source is unchanged.`);
      if (status.damagedChunks > 0)
        out.line(`Skipped ${status.damagedChunks} damaged chunks; see the server log.`);
    },
  }),
];
