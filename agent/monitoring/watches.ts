import { isLogAllowed } from '@/agent/cluster/exec/read-log';
import type { AgentView } from '@/agent/collectors/agent-view';
import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { ModuleConfig } from '@/agent/config/module-settings';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import type { Pack } from '@/agent/packs/pack-tree';
import type { FileGuard } from '@/agent/platform/private-files';
import type { AccountInventory } from '@/common/fleet/host-account';
import { isWatch, type Watch, watch, watchAppliesTo } from '@/common/monitoring/watch';

export interface WatchesDeps {
  readonly allowedLogs: ModuleConfig['logs'];
  readonly fileGuard?: FileGuard;
  readonly groups: () => ReadonlySet<string>;
  /** This node's ID and names. */
  readonly names: () => readonly string[];
  readonly serverUrl: () => string | null;
  readonly onAccounts?: (inventory: AccountInventory) => void;
}

export interface MatchedLines {
  readonly source: string;
  readonly lines: readonly string[];
}

const LINES_MAX = 5;
const LINE_LENGTH_MAX = 500;

/** Gives collectors the watches of the loaded packs, and holds the last lines that they matched. */
export class Watches implements AgentView {
  readonly fileGuard: FileGuard | undefined;
  readonly #deps: WatchesDeps;
  #packs: readonly Pack[] = [];
  #watches = new Map<string, Watch>();
  readonly #matched = new Map<string, MatchedLines>();

  constructor(deps: WatchesDeps) {
    this.#deps = deps;
    this.fileGuard = deps.fileGuard;
  }

  load(packs: readonly Pack[]): void {
    this.#packs = packs;
    this.#watches = new Map();
    for (const { pack, name, document, enabled, root } of packs.flatMap(
      ({ files }) => files.checks,
    )) {
      const parsed =
        enabled && root === undefined && isWatch(document) && watch.safeParse(document).data;
      if (parsed) this.#watches.set(`${pack}.${name}`, parsed);
    }
    for (const [check, { source }] of this.#matched)
      if (this.#watches.get(check)?.log?.source !== source) this.#matched.delete(check);
  }

  watches(): ReadonlyMap<string, Watch> {
    const { groups, names } = this.#deps;
    return new Map(
      [...this.#watches].filter(([, each]) => watchAppliesTo(each, names(), groups())),
    );
  }

  parametersOf(name: string): CollectorParameters | undefined {
    const pack = this.#packs.find((each) => each.name === name);
    return pack && collectorParameters(pack);
  }

  serverUrl(): string | null {
    return this.#deps.serverUrl();
  }

  isLogAllowed(source: string): boolean {
    return isLogAllowed(source, this.#deps.allowedLogs);
  }

  reportAccounts(inventory: AccountInventory): void {
    this.#deps.onAccounts?.(inventory);
  }

  keepMatchedLines(check: string, added: readonly string[]): void {
    const source = this.#watches.get(check)?.log?.source;
    if (source === undefined) return;
    const lines = [...(this.#matched.get(check)?.lines ?? []), ...added]
      .slice(-LINES_MAX)
      .map((line) => line.slice(0, LINE_LENGTH_MAX));
    this.#matched.set(check, { source, lines });
  }

  /** Only for users who may read logs. */
  matchedLines(check: string): MatchedLines | undefined {
    return this.#matched.get(check);
  }
}
