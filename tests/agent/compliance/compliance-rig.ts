import { join } from 'node:path';
import { parse } from 'yaml';
import { openIdentity } from '@/agent/cluster/identity';
import { KeyValues } from '@/agent/cluster/kv/key-values';
import type { CompliancePack } from '@/agent/compliance/compliance';
import { type ComplianceOptions, openCompliance } from '@/agent/compliance/open-compliance';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import type { PackFile } from '@/agent/packs/pack-tree';
import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import type { ComplianceReport } from '@/common/compliance/compliance';
import type { MemberView } from '@/common/fleet/member';
import { FakeClock } from '@/tests/support/fake-clock';
import { QuietLog } from '@/tests/support/quiet-log';
import { language, surroundings } from '../monitoring/checks/check-file';
import { idOf, viewOf } from '../reporting/small-cluster';
import { SmallMachine } from './small-machine';

/** A file as returned by the pack loader. */
export function ruleFile(name: string, text: string, root?: 'compliance'): PackFile {
  const path = `/packs/test/compliance/${name}.yaml`;
  return {
    ...{ kind: 'compliance', pack: 'test', name, path, level: 'core', root, hides: [] },
    document: parse(text),
    enabled: true,
    at: (keys) => `${path}:${keys.join('.')}`,
  };
}

/** A pack with these rule files, by name. */
export function rulePack(
  texts: Readonly<Record<string, string>>,
  root?: 'compliance',
): CompliancePack {
  const compliance = Object.entries(texts).map(([name, text]) => ruleFile(name, text, root));
  return { name: 'test', parameters: [], templates: [], files: { compliance, generators: [] } };
}

/** An allowlist that permits everything on the test host. */
const ALL = 'enforce: ["*"]\nfiles: [/]\nexec: ["*"]\n';

/** An agent's compliance engine on a test host. Only the clock is fake. */
export class ComplianceRig {
  readonly machine = new SmallMachine();
  readonly clock = new FakeClock();
  readonly log = new QuietLog();
  readonly told: ComplianceReport[] = [];
  readonly groups = ['linux'];
  /** Members visible to generators; this host is `self`. */
  members: readonly MemberView[] = [viewOf('self', 'alive')];
  /** The names of members whose roles fail. */
  failing: readonly string[] = [];
  readonly health = {
    isPassing: ({ name }: MemberView['metadata']) => !this.failing.includes(name),
    refresh: async () => undefined,
  };
  /** The data of the collectors. */
  collected: Json = { system: { os: 'debian' } };
  /** Local to this host. */
  readonly keyValues: KeyValues;
  open: ReturnType<typeof openCompliance>;

  constructor(allowlist: string | undefined = ALL) {
    if (allowlist !== '') this.machine.put('/owner/allowlist.yaml', allowlist);
    const config = { dataDirectory: join(this.machine.root, 'data'), kv: { writers: [] } };
    const { clock, log } = this;
    this.keyValues = new KeyValues(
      { clock, log, config, random: seededRandom(4), uplink: openIdentity(config.dataDirectory) },
      { zone: 'default', membership: undefined, wire: undefined },
    );
    this.open = this.start();
  }

  /** Starts another run of the agent on the same host. */
  start(fleet?: ComplianceOptions['fleet'], more: Partial<ComplianceOptions> = {}) {
    const { clock, log, machine, keyValues } = this;
    const known = {
      groups: { static: () => [], all: () => this.groups },
      cluster: undefined,
      keyValues,
    };
    const host = createMachineFacts({
      cluster: clusterFacts(known, () => false),
      environment: {},
    });
    const around = surroundings(() => this.collected, clock);
    return openCompliance({
      ...{ clock, log, random: seededRandom(3) },
      searchPath: `${machine.at('/usr/local/sbin')}:/usr/sbin:/usr/bin:/sbin:/bin`,
      evaluator: {
        language,
        surroundings: (roots) => ({ ...around(roots), host }),
      },
      nodes: { members: () => this.members, nodeId: idOf('self'), health: this.health },
      root: machine.root,
      fleet,
      ownerDirectory: machine.at('/owner'),
      dataDirectory: join(machine.root, 'data'),
      onRun: (report, events) => {
        if (events.length > 0) this.told.push(report);
      },
      ...more,
    });
  }

  load(files: Readonly<Record<string, string>>, root?: 'compliance'): void {
    this.open.compliance.load([rulePack(files, root)]);
  }

  /** The results of a file's rules, in order. */
  async run(name: string) {
    return (await this.open.compliance.run(name)).rules;
  }

  async stop(): Promise<void> {
    await this.open.compliance.stop();
    await this.open.generators.stop();
    this.machine.remove();
  }
}
