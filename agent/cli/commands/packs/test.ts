import { z } from 'zod';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { findPack } from '@/agent/packs/find-in-pack';
import type { Pack } from '@/agent/packs/pack-tree';
import { acceptReplay, readRecording, recordingPaths } from '@/agent/replay/recording-file';
import { type RecordingTools, testRecording } from '@/agent/replay/test-recording';
import { messageOf } from '@/common/base/errors';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { folderOption, packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs test',
  summary: 'Test packs against recordings. Exits 1 on a mismatch or an invalid pack.',
  options: {
    packs: packsOption,
    folder: folderOption,
    accept: z.boolean().default(false).describe('Save the results as the expected ones.'),
    json: jsonOption,
  },
  arguments: { pack: z.string().optional().describe('Pack. Default: all.') },
  async run(given) {
    const { options, out } = given;
    const { tree, added } = await readPacks(given);
    const { pack: name } = given.arguments;
    const packs = name === undefined ? tree.packs : [findPack(tree, name)];
    const tools = { added, collectors: await loadCollectors(tree) };
    const tested: Tested[] = [];
    for (const pack of packs) {
      for (const path of recordingPaths(pack)) {
        tested.push(await testFile(path, pack, { ...tools, accepts: options.accept }));
      }
    }
    const faults = tested.flatMap((each) => each.faults);
    if (options.json) out.json(tested);
    else {
      for (const fault of faults) out.line(fault);
      const wrong = tested.filter((each) => each.faults.length > 0).length;
      out.line(`${tested.length} recordings, ${wrong === 0 ? 'all passed' : `${wrong} failed`}.`);
    }
    // An invalid definition is skipped, so a recording cannot fail on it.
    const isValid = !tree.faults.some(({ pack }) => name === undefined || pack === name);
    return faults.length === 0 && isValid ? 0 : 1;
  },
});

interface Tested {
  readonly pack: string;
  readonly path: string;
  readonly faults: readonly string[];
}

async function testFile(
  path: string,
  pack: Pack,
  { accepts, ...tools }: RecordingTools & { readonly accepts: boolean },
): Promise<Tested> {
  const around = { pack: pack.name, path };
  try {
    const { faults, found } = await testRecording(readRecording(path), pack, tools);
    if (!accepts || found.length === 0) return { ...around, faults };
    acceptReplay(path, found);
    return { ...around, faults: [] };
  } catch (error) {
    return { ...around, faults: [messageOf(error)] };
  }
}
