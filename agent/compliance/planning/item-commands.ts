import type { Commands } from '../applying/pending-commands';
import { mergeCommands, type ResolvedRule } from '../definitions/resolve-rule';

/** Selects a step's commands. Where they refer to items, only the affected items' commands run. */
export class ItemCommands {
  /** The command lists of the items that have drifted in this pass, as JSON. */
  readonly #affected = new Set<string>();
  #resolved: ResolvedRule | undefined;
  #selected: Commands | undefined;

  /** Those of all items, until one is affected. */
  get selected(): Commands {
    const { postCommands = [], itemCommands = [] } = this.#resolved ?? {};
    if (this.#selected === undefined) {
      const affected = itemCommands.filter((list) => this.#affected.has(JSON.stringify(list)));
      this.#selected = affected.length === 0 ? postCommands : mergeCommands(affected);
    }
    return this.#selected;
  }

  /** @param pending from an earlier pass. One that not every item has affects its items. */
  load(resolved: ResolvedRule | undefined, pending: Commands): void {
    this.#resolved = resolved;
    this.#selected = undefined;
    if (pending.length === 0) return;
    const lists = (resolved?.itemCommands ?? []).map(textsOf);
    const specific = textsOf(pending).filter((text) => !lists.every((list) => list.includes(text)));
    for (const [at, list] of lists.entries())
      if (list.some((text) => specific.includes(text))) this.markAffected(at);
  }

  markAffected(item: number): void {
    const list = this.#resolved?.itemCommands?.[item];
    if (list === undefined) return;
    this.#affected.add(JSON.stringify(list));
    this.#selected = undefined;
  }
}

function textsOf(commands: Commands): string[] {
  return commands.map((words) => JSON.stringify(words));
}
