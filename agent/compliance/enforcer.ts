import type { PluginExit } from '@/agent/platform/plugin-process';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { type Allowlist, allowlistRefusal } from './allowlist';
import { backUp } from './back-up';
import {
  type Change,
  type CommandChange,
  changeText,
  interruptedBy,
  type KnownChange,
  objectOf,
} from './change';
import type { ChangeBudget } from './change-budget';
import { type ChangeJournal, type JournalEntry, UNDO } from './change-journal';
import { isRestored, type StateView, withState } from './command-state';
import type { FileWriter } from './files/file-writer';
import { approveChange } from './packages/simulate-change';
import type { PauseSwitch } from './pause-switch';
import { postCommand } from './post-command';
import type { ChangeAuthor, RemediationLoops } from './remediation-loops';
import { failureText, type Hold } from './rule-outcome';
import { runCommand } from './run-command';
import { applyParts, partsOf, rollBackParts } from './tree-parts';
import { undoOf } from './undo-change';
import { unpack } from './unpack';

export interface EnforcerDeps extends StateView {
  readonly clock: Clock;
  readonly log: Log;
  readonly writer: FileWriter;
  readonly run: (words: readonly string[], timeoutMs: number) => Promise<PluginExit>;
  readonly pause: Pick<PauseSwitch, 'reason'>;
  /**
   * Read before each change.
   * @throws {AppError} if the allowlist is invalid
   */
  readonly readAllowlist: () => Allowlist;
  /** Why this process's sandbox prevents an allowlisted change. */
  readonly confinement: (change: Change) => string | undefined;
  readonly budget: ChangeBudget;
  readonly loops: RemediationLoops;
  readonly journal: ChangeJournal;
}

/** Whether a change was made, or why not. */
export type Enforced =
  | { readonly is: 'made'; readonly id: string }
  | ({ readonly is: 'refused' } & Hold);

export interface ChangeOptions {
  /** Omitted for a post-command. */
  readonly ruleType?: string;
  /** The other rules that asked for the same post-command. */
  readonly sharedWith?: readonly ChangeAuthor[];
  /** Whether it counts towards the changes per minute if it succeeds. */
  readonly usesBudget?: boolean;
  /** Receives the change's ID once its backup exists, before the host changes. */
  readonly onBegin?: ((id: string) => void) | undefined;
}

/**
 * The only path by which rules change the host. Immediately before each change it checks the pause
 * switch, the allowlist and remediation loops, in that order.
 */
export class Enforcer {
  readonly #deps: EnforcerDeps;

  constructor(deps: EnforcerDeps) {
    this.#deps = deps;
  }

  /** @throws {AppError} if an allowed change fails */
  async make(change: Change, author: ChangeAuthor, options: ChangeOptions = {}): Promise<Enforced> {
    const { clock, budget } = this.#deps;
    const { ruleType, usesBudget = false, sharedWith = [], onBegin } = options;
    const hold = this.refusal(change, author, ruleType);
    if (hold !== undefined) return { is: 'refused', ...hold };
    const by = {
      ...journalAuthor(author),
      ...(ruleType !== undefined && { type: ruleType }),
      ...(sharedWith.length > 0 && { sharedWith: sharedWith.map(journalAuthor) }),
    };
    const approved = await approveChange(change, this.#deps.run);
    const id = await this.#carryOut(approved, by, onBegin);
    if (usesBudget || interruptedBy(change).length > 0) budget.record(change, clock.wallMs());
    return { is: 'made', id };
  }

  /** Why a change would be refused now. */
  refusal(change: Change, author: ChangeAuthor, ruleType: string | undefined): Hold | undefined {
    const { loops, clock } = this.#deps;
    const forbidden = this.#forbidden(change, ruleType);
    if (forbidden !== undefined || ruleType === undefined) return forbidden;
    const reason = loops.refusal(objectOf(change), author, clock.wallMs());
    return reason === undefined ? undefined : { code: 'loop', reason };
  }

  #forbidden(change: Change, ruleType: string | undefined): Hold | undefined {
    const { pause, readAllowlist, confinement } = this.#deps;
    const paused = pause.reason();
    if (paused !== undefined) return { code: 'paused', reason: paused };
    try {
      const reason = allowlistRefusal(readAllowlist(), change, ruleType) ?? confinement(change);
      return reason === undefined ? undefined : { code: 'allowlist', reason };
    } catch (error) {
      return { code: 'allowlist', reason: failureText(error) };
    }
  }

  /**
   * Reverts a file change of a pass that failed.
   * @returns `undefined` if the change was never made or is already reverted
   * @throws {AppError} if the file has changed since
   */
  async restore(id: string): Promise<string | undefined> {
    const { journal, files } = this.#deps;
    if (!journal.has(id)) return undefined;
    const entry = journal.find(id);
    const { change } = entry;
    if (change.is === 'file' && ((await files.text(change.path)) ?? null) === change.was)
      return undefined;
    return this.#carryOut(undoOf(entry), { rule: UNDO + id });
  }

  /** Records a compliant run and the changes that it needed. */
  ran(author: ChangeAuthor, remediated: readonly Change[]): void {
    const { loops, clock } = this.#deps;
    loops.ran(author, remediated.map(objectOf), clock.wallMs());
  }

  /** Clears detected remediation loops, so that their rules may make changes again. */
  resetLoops(): void {
    this.#deps.loops.forget();
  }

  /**
   * Reverts a change on request.
   * @throws {AppError} NOT_FOUND; CONFLICT if the target has changed since
   */
  async undo(id: string): Promise<string> {
    const { pause, journal } = this.#deps;
    const reason = pause.reason();
    if (reason !== undefined) throw new AppError('FORBIDDEN', reason);
    const entry = journal.find(id);
    const change = undoOf(entry);
    if (await isRestored(entry.change, this.#deps))
      throw new AppError('CONFLICT', `${objectOf(change)} is already in its previous state`);
    return this.#carryOut(change, { rule: UNDO + id });
  }

  /** Changes by rules, oldest first, except reverted ones. */
  changesSince(fromMs: number): readonly JournalEntry[] {
    return this.#deps.journal.since(fromMs);
  }

  /**
   * Reverts a removed rule's change, with that rule's permissions.
   * @returns `undefined` if the target is already in its previous state
   * @throws {AppError} CONFLICT if the target has changed or the change is irreversible
   */
  async revert(entry: JournalEntry): Promise<Enforced | undefined> {
    const change = undoOf(entry);
    if (await isRestored(entry.change, this.#deps)) return undefined;
    const hold = this.#forbidden(change, entry.type);
    if (hold !== undefined) return { is: 'refused', ...hold };
    return { is: 'made', id: await this.#carryOut(change, { rule: UNDO + entry.id }) };
  }

  /**
   * Repeats the follow-up command of reverted changes. A recent service restart does not delay it,
   * because that restart loaded the bad configuration.
   * @throws {AppError} if it fails
   */
  repeat({ change, rule, version = '' }: JournalEntry): Promise<Enforced> {
    return this.make(change, { rule, version });
  }

  /**
   * Starts a systemd service that has been down since an allowed reload or restart.
   * @param command that reload or restart, whose permission it needs
   * @throws {AppError} if it fails
   */
  async startAgain(service: string, command: CommandChange): Promise<Enforced> {
    const hold = this.#forbidden(command, undefined);
    if (hold !== undefined) return { is: 'refused', ...hold };
    const systemctl = (verb: string): CommandChange =>
      postCommand(['systemctl', verb, '--', service]);
    // This clears the start limit. It fails for a unit that systemd has unloaded.
    await runCommand(systemctl('reset-failed'), this.#deps).catch(() => undefined);
    // Unlike a start, a restart does not wait for RestartSec.
    const rule = UNDO + command.words.join(' ');
    return { is: 'made', id: await this.#carryOut(systemctl('restart'), { rule }) };
  }

  /** Call at startup to clean up changes interrupted by an agent exit. */
  async recover(): Promise<void> {
    const { journal, writer, log } = this.#deps;
    for (const entry of journal.interrupted()) {
      const { change, rule } = entry;
      log.warn('a change was interrupted', { change: changeText(change), rule });
      const fresh = tempName(entry);
      const parts = partsOf(entry);
      try {
        for (const [part] of parts) await writer.clear(part, fresh);
        await rollBackParts(parts, writer, fresh);
        if (change.is !== 'command' && change.is !== 'tree') await writer.clear(change, fresh);
        if (change.is === 'tree') journal.drop(entry);
        else journal.finish(entry);
      } catch (error) {
        log.warn('failed to clean up an interrupted change', { reason: messageOf(error) });
      }
    }
  }

  async #carryOut(
    change: Change,
    by: Pick<JournalEntry, 'rule' | 'version' | 'type'>,
    onBegin?: ChangeOptions['onBegin'],
  ) {
    const { journal, log } = this.#deps;
    const entry = await journal.begin(by, async (folder) => {
      const known = change.is === 'unpack' ? await unpack(change, folder, this.#deps) : change;
      const before = await backUp(known, folder, this.#deps);
      return { change: await withState(known, 'before', this.#deps), before };
    });
    onBegin?.(entry.id);
    try {
      journal.finish(entry, await withState(await this.#apply(entry), 'after', this.#deps));
    } catch (error) {
      // A failed command may have had effects. A failed file change has none.
      if (change.is === 'command')
        journal.finish(entry, await withState(entry.change, 'after', this.#deps));
      else journal.drop(entry);
      throw error;
    }
    log.info('change applied', {
      change: changeText(change),
      rule: by.rule,
      id: entry.id,
    });
    return entry.id;
  }

  /** @returns the change as applied */
  async #apply(entry: JournalEntry): Promise<KnownChange> {
    const { change } = entry;
    const { writer } = this.#deps;
    if (change.is === 'command') await runCommand(change, this.#deps);
    else if (change.is !== 'tree') return writer.apply(change, tempName(entry));
    else await applyParts(partsOf(entry), writer, tempName(entry));
    return change;
  }
}

function journalAuthor({ rule, version }: ChangeAuthor): ChangeAuthor {
  return { rule, version: version.split(' ', 1).join() };
}

/** A temporary name beside the file, derived from the change ID so that it can be found again. */
function tempName({ id }: JournalEntry): string {
  return `.opsbro-${id}`;
}
