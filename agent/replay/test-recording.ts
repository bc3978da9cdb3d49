import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import type { Pack } from '@/agent/packs/pack-tree';
import { shown } from '@/agent/packs/schema-error';
import { shapeProblem } from '@/agent/packs/shape-path';
import { formatDuration } from '@/common/base/duration';
import { didYouMean } from '@/common/base/nearest';
import { type ParameterValue, parameterMismatch } from '@/common/base/parameter';
import type { ExpressionFunction } from '@/common/expression/define-function';
import type { ReplayedMoment } from '@/common/packs/pack-recording';
import { leavesIn } from './collected-tree-json';
import type { RecordingFile } from './recording-file';
import { replayPack } from './replay-pack';

export interface RecordingTools {
  readonly collectors: readonly PackedCollector[];
  /** Functions that packs add to expressions. */
  readonly added: readonly ExpressionFunction[];
}

export interface TestedRecording {
  /** Mismatches with the recording's expectations, each with its location. */
  readonly faults: readonly string[];
  /** The status after each step; empty for an invalid recording. */
  readonly found: readonly ReplayedMoment[];
}

/** Tests whether a pack still produces the expected results from recorded data. */
export async function testRecording(
  file: RecordingFile,
  pack: Pack,
  { collectors, added }: RecordingTools,
): Promise<TestedRecording> {
  const wrong = [...parameterFaults(file, pack), ...dataFaults(file, collectors)];
  if (wrong.length > 0) return { faults: wrong, found: [] };
  const work = mkdtempSync(join(tmpdir(), 'opsbro-replay-'));
  try {
    const { recording } = file;
    const set = pack.parameters.map((each) => ({
      ...each,
      value: (recording.parameters[each.name] as ParameterValue | undefined) ?? each.value,
    }));
    const found = await replayPack(recording, { pack: { ...pack, parameters: set }, added, work });
    return { faults: differences(file, found), found };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function parameterFaults({ recording, at }: RecordingFile, { name: pack, parameters }: Pack) {
  return Object.entries(recording.parameters).flatMap(([name, value]) => {
    const place = at(['parameters', name]);
    const known = parameters.find((each) => each.name === name);
    if (known === undefined) {
      const names = parameters.map((each) => each.name);
      return [`${place}: the pack ${pack} has no parameter ${name}; ${didYouMean(name, names)}.`];
    }
    const misfit = parameterMismatch(known.definition, value);
    return misfit === undefined ? [] : [`${place}: expected ${misfit}, found ${shown(value)}.`];
  });
}

/** Recorded data that no collector still produces would let a broken pack pass. */
function dataFaults({ recording, at }: RecordingFile, collectors: readonly PackedCollector[]) {
  const shapes = new Map(
    collectors.flatMap((each) =>
      each.kind === 'ready' ? [[each.collector.name, each.collector.shape] as const] : [],
    ),
  );
  return recording.moments.flatMap(({ collected }, index) =>
    Object.entries(collected).flatMap(([name, tree]) => {
      const keys = ['moments', index, 'collected', name];
      const shape = shapes.get(name);
      if (shape === undefined) {
        return [
          `${at(keys)}: collector ${name} not found; ${didYouMean(name, [...shapes.keys()])}.`,
        ];
      }
      for (const leaf of leavesIn(tree)) {
        const problem = shapeProblem(shape, leaf, `collector.${name}`);
        if (problem !== undefined) return [`${at([...keys, ...leaf])}: ${problem}`];
      }
      return [];
    }),
  );
}

/** Recordings of version 0.1.0 expect "is warning" in titles. */
function comparable(items: readonly string[] | undefined): string | undefined {
  return JSON.stringify(items)
    ?.replaceAll(' is still warning', ' still has a warning')
    .replaceAll(' is warning', ' has a warning')
    .replaceAll(' was warning', ' had a warning');
}

function differences({ recording, at }: RecordingFile, found: readonly ReplayedMoment[]) {
  let endMs = 0;
  return recording.moments.flatMap(({ expect, lasts }, index) => {
    endMs += lasts;
    const when = `after ${formatDuration(endMs)}`;
    const is = found[index] ?? {};
    const place = ['moments', index, 'expect'];
    const states = (['checks', 'roles', 'rules'] as const).flatMap((part) =>
      Object.entries(expect[part] ?? {}).flatMap(([name, wanted]) => {
        const state = is[part]?.[name] ?? 'not there';
        if (state === wanted) return [];
        return [
          `${at([...place, part, name])}: ${name}: expected ${wanted} ${when}, found ${state}.`,
        ];
      }),
    );
    const lists = (['groups', 'alerts'] as const).flatMap((part) => {
      const wanted = part === 'groups' ? expect.groups?.toSorted() : expect[part];
      if (wanted === undefined || comparable(wanted) === comparable(is[part])) return [];
      const words = [wanted, is[part] ?? []].map((items) => items.join(', ') || 'none');
      return [`${at([...place, part])}: ${part}: expected ${words[0]} ${when}, found ${words[1]}.`];
    });
    return [...states, ...lists];
  });
}
