import { join } from 'node:path';
import { parse } from 'yaml';
import { Detection, type DetectorPack } from '@/agent/monitoring/detection/detection';
import { GroupStore } from '@/agent/monitoring/detection/group-store';
import { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import type { PackFile } from '@/agent/packs/pack-tree';
import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import type { HostFacts } from '@/common/expression/host-facts';
import type { CollectorState } from '@/common/fleet/collector';
import type { GroupChange } from '@/common/monitoring/detection';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { language, surroundings } from '../checks/check-file';

/** A file as returned by the pack loader. */
export function detectorFile(name: string, text: string, root?: 'detector'): PackFile {
  const path = `/packs/test/detectors/${name}.yaml`;
  return {
    kind: 'detectors',
    pack: 'test',
    name,
    path,
    level: 'core',
    root,
    document: parse(text),
    enabled: true,
    at: (keys) => `${path}:${keys.join('.')}`,
    hides: [],
  };
}

function detectorPack(files: Readonly<Record<string, string>>): DetectorPack {
  const detectors = Object.entries(files).map(([name, text]) => detectorFile(name, text));
  return { name: 'test', parameters: [], files: { detectors } };
}

/** The detectors of one agent run, on a manual clock. */
export class DetectionRig {
  readonly clock = new FakeClock();
  readonly log = new QuietLog();
  readonly groups: NodeGroups;
  readonly detection: Detection;
  readonly told: GroupChange[] = [];
  data: Json = {};
  host: HostFacts | undefined;
  states: Record<string, CollectorState> = {};

  /** Number of reported detector status changes. */
  changes = 0;

  /** @param directory where groups are stored; reuse it to simulate a restart */
  constructor(directory: string, files: Readonly<Record<string, string>>) {
    const { clock, log } = this;
    const store = new GroupStore(join(directory, 'groups.json'), log);
    this.groups = new NodeGroups({ clock, log, store });
    const around = surroundings(() => this.data, clock);
    this.detection = new Detection({
      clock,
      random: seededRandom(7),
      log,
      evaluator: { language, surroundings: (roots) => ({ ...around(roots), host: this.host }) },
      groups: this.groups,
      collectorState: (name) => this.states[name],
      onChange: () => {
        this.changes += 1;
      },
    });
    this.detection.onGroupChange((change) => void this.told.push(change));
    this.load(files);
  }

  load(files: Readonly<Record<string, string>>): void {
    this.detection.load([detectorPack(files)]);
  }

  /** Simulates a collector run with this result. */
  async collect(name: string, data: Json, state: CollectorState = 'ok'): Promise<void> {
    this.data = { ...(this.data as object), [name]: data } as Json;
    this.states[name] = state;
    this.detection.collectorRan(name);
    await this.clock.advance(10_000);
  }

  stop(): void {
    this.detection.stop();
    this.groups.stop();
  }
}
