import { readFileSync } from 'node:fs';
import { hostWith, type RecordedHost } from '../../support/recorded-host';

const SPACE = { totalBytes: 100, freeBytes: 50, availableBytes: 50, files: 0, freeFiles: 0 };

/** A moment of `tests/fixtures/kernel-faults`, with these files and program outputs changed. */
export function kernelRecording(name: string, changes = {}, changedOutputs = {}): RecordedHost {
  const path = new URL(`../../fixtures/kernel-faults/${name}.json`, import.meta.url);
  const { wallMs, files, links, addresses, probes, outputs } = JSON.parse(
    readFileSync(path, 'utf8'),
  );
  const spaces = Object.fromEntries(
    Object.entries<{ stat: string; open: string }>(probes).map(([point, { stat, open }]) => [
      point,
      { ...SPACE, hasFailed: stat === 'EIO' || open === 'EIO' },
    ]),
  );
  return {
    ...hostWith(
      { ...files, ...changes },
      { wallMs, links, addresses, spaces: { '/': SPACE, ...spaces } },
    ),
    async run(words) {
      const stdout = { ...outputs, ...changedOutputs }[words.slice(0, 2).join(' ')];
      if (stdout === undefined) return { is: 'failed', reason: 'not recorded' };
      return { is: 'ended', code: 0, stdout, stderr: '' };
    },
  };
}
