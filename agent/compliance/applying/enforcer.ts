import type { PluginExit } from '@/agent/platform/plugin-process';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { failureReason } from '../files/failure-reason';
import type { FileWriter } from '../files/file-writer';
import { approveChange } from '../inspection/packages/simulate-change';
import {
  type Change,
  type CommandChange,
  changeText,
  interruptedBy,
  type KnownChange,
  loopObjectOf,
  objectOf,
  writesFile,
} from '../planning/change';
import { postCommand } from '../planning/post-command';
import { failureText, type Hold } from '../planning/rule-outcome';
import { type Allowlist, allowlistRefusal } from '../safeguards/allowlist';
import type { ChangeBudget } from '../safeguards/change-budget';
import type { PauseSwitch } from '../safeguards/pause-switch';
import type { ChangeAuthor, RemediationLoops } from '../safeguards/remediation-loops';
import { labelNewPaths } from '../selinux/label-new-paths';
import type { LabelReader } from '../selinux/label-reader';
import { isRestored, type StateView, withState } from './command-state';
import type { LockoutGuard } from './lockout/lockout-guard';
import { backUp } from './restore/back-up';
import {
  type ChangeJournal,
  type JournalEntry,
  type JournalGaps,
  UNDO,
} from './restore/change-journal';
import { compareWithPrevious, type Unrestored, unrestoredText } from './restore/previous-state';
import { applyParts, filePartsOf, partsOf, rollBackParts } from './restore/tree-parts';
import { undoOf, undoOfFile } from './restore/undo-change';
import { runCommand } from './run-command';
import { unpack } from './unpack';

const RESULT_UNKNOWN =
  'its result is unknown and it may still be running, because the agent exited meanwhile';

export interface EnforcerDeps extends StateView {
  readonly clock: Clock;
  readonly log: Log;
  readonly writer: FileWriter;
  readonly labels?: LabelReader | undefined;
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
  readonly lockout: Pick<LockoutGuard, 'before' | 'holds'>;
}

/** Whether a change was made, or why not. */
export type Enforced =
  { readonly is: 'made'; readonly id: string } | ({ readonly is: 'refused' } & Hold);

export interface ChangeOptions {
  /** Omitted for a post-command. */
  readonly ruleType?: string;
  /** The other rules that asked for the same post-command. */
  readonly sharedWith?: readonly ChangeAuthor[];
  /** Whether it counts towards the changes per minute if it succeeds. */
  readonly usesBudget?: boolean;
  /** Receives the change's ID once its backup exists. If it throws, the host is not changed. */
  readonly onBegin?: ((id: string) => void) | undefined;
}

type Author = Pick<JournalEntry, 'rule' | 'version' | 'type'>;

/**
 * The only path by which rules change the host. Immediately before each change it checks the pause
 * switch, the allowlist, undone lockouts and remediation loops, in that order.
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
    const rules = [author, ...sharedWith].map(({ rule }) => rule);
    const record = await this.#deps.lockout.before(change, rules);
    const id = await this.#carryOut(approved, by, (begun) => {
      onBegin?.(begun);
      record(begun);
    });
    if (usesBudget || interruptedBy(change).length > 0) budget.record(change, clock.wallMs());
    return { is: 'made', id };
  }

  /** Why a change would be refused now. */
  refusal(change: Change, author: ChangeAuthor, ruleType: string | undefined): Hold | undefined {
    const { loops, clock, lockout } = this.#deps;
    const forbidden = this.#forbidden(change, ruleType);
    if (forbidden !== undefined || ruleType === undefined) return forbidden;
    const undone = lockout.holds.refusal(author);
    if (undone !== undefined) return undone;
    const reason = loops.refusal(loopObjectOf(change), author, clock.wallMs());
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
   * Reverts a file change of a pass that failed. Call `unrestored` after the last one.
   * @returns the ID of the reverting change, if one was needed and could be recorded
   * @throws {AppError} if the file has changed since, or its backup is lost
   */
  async restore(id: string): Promise<string | undefined> {
    const { journal, writer, log } = this.#deps;
    const entry = journal.findOpen(id);
    const change = await this.#reversalOf(entry);
    if (change === undefined || change.is === 'command' || change.is === 'remove-tree')
      return undefined;
    const begun = await this.#begin(change, { rule: UNDO + id }).catch((error: unknown) => {
      log.warn('restoring without a journal entry', { id, reason: messageOf(error) });
    });
    if (begun !== undefined) return this.#complete(begun);
    // A full disk must not keep rejected files in place.
    for (const part of change.is === 'tree' ? change.parts : [change])
      await writer.apply(part, tempName(entry));
    return undefined;
  }

  /**
   * Compares the files of these changes with their state before the first one.
   * @param ids oldest first
   * @returns those that differ, by change; the path is empty if the change's entry is lost
   */
  async unrestored(ids: readonly string[]): Promise<Map<string, readonly Unrestored[]>> {
    const found = new Map<string, readonly Unrestored[]>();
    const entries = ids.flatMap((id) => {
      try {
        return [this.#deps.journal.findOpen(id)];
      } catch (error) {
        found.set(id, [{ path: '', reason: failureText(error) }]);
        return [];
      }
    });
    const left = new Map((await this.#compare(entries)).map((each) => [each.path, each]));
    for (const entry of entries) {
      const own = filePartsOf(entry).flatMap(([{ path }]) => left.get(path) ?? []);
      found.set(entry.id, own);
    }
    return found;
  }

  /** See `ChangeJournal.absorb`. */
  absorb(id: string, earlierId: string): void {
    this.#deps.journal.absorb(id, earlierId);
  }

  /** Records a compliant run and the changes that it needed. */
  ran(author: ChangeAuthor, remediated: readonly Change[]): void {
    const { loops, clock } = this.#deps;
    loops.ran(author, remediated.map(loopObjectOf), clock.wallMs());
  }

  /** A removed rule no longer reverts the changes of another. */
  keepLoopsOf(isLoaded: (rule: string) => boolean): void {
    this.#deps.loops.keepOnly(isLoaded);
  }

  /** Clears detected remediation loops and lockouts, so that their rules may make changes again. */
  resetLoops(): void {
    this.#deps.lockout.holds.release(() => true);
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
    const change = await this.#reversalOf(entry);
    if (change !== undefined) return this.#revert(entry, change);
    throw new AppError('CONFLICT', `${objectOf(entry.change)} is already in its previous state`);
  }

  /** Changes by rules, oldest first, except reverted ones. */
  changesSince(fromMs: number): readonly JournalEntry[] {
    return this.#deps.journal.since(fromMs);
  }

  /** See `ChangeJournal.unreverted`. */
  unreverted(ids: readonly string[]): readonly JournalEntry[] {
    return this.#deps.journal.unreverted(ids);
  }

  /** Records that a command's effect was restored by other means, so that no rollback names it. */
  async markReverted({ id, change, before }: JournalEntry): Promise<void> {
    const { journal, log } = this.#deps;
    try {
      journal.finish(await journal.begin({ rule: UNDO + id }, async () => ({ change, before })));
    } catch (error) {
      log.warn('failed to record a change', { id, reason: messageOf(error) });
    }
  }

  gapsSince(fromMs: number): JournalGaps {
    return this.#deps.journal.gapsSince(fromMs);
  }

  /**
   * Reverts a removed rule's change, with that rule's permissions.
   * @returns `undefined` if the target is already in its previous state
   * @throws {AppError} CONFLICT if the target has changed or the change is irreversible
   */
  async revert(entry: JournalEntry): Promise<Enforced | undefined> {
    const change = await this.#reversalOf(entry);
    if (change === undefined) return undefined;
    const hold = this.#forbidden(change, entry.type);
    if (hold !== undefined) return { is: 'refused', ...hold };
    return { is: 'made', id: await this.#revert(entry, change) };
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
    const { journal, log } = this.#deps;
    for (const entry of journal.interrupted()) {
      log.warn('a change was interrupted', { change: changeText(entry.change), rule: entry.rule });
      await this.#cleanUp(entry).catch((error: unknown) => {
        log.warn('failed to clean up an interrupted change', { reason: messageOf(error) });
      });
    }
  }

  async #cleanUp(entry: JournalEntry): Promise<void> {
    const { journal, writer, log } = this.#deps;
    const { change, rule } = entry;
    const fresh = tempName(entry);
    if (change.is === 'remove-tree') await writer.completeRemoval(change, fresh);
    for (const [part] of filePartsOf(entry)) await writer.clear(part, fresh);
    await rollBackParts(partsOf(entry), writer, fresh);
    // The entry of a revert that never happened would hide its change from a rollback.
    const isRevert = rule.startsWith(UNDO) && writesFile(change);
    if (change.is === 'command' && entry.type === 'command')
      return journal.finish(entry, { ...change, effect: RESULT_UNKNOWN });
    if (change.is !== 'tree' && !isRevert) return journal.finish(entry);
    const reason = await this.#settleFailed(entry);
    if (reason !== undefined && change.is === 'tree')
      log.warn('part of an interrupted change remains', { reason });
  }

  /** The change that reverts what is not in its previous state; `undefined` if everything is. */
  async #reversalOf(entry: JournalEntry): Promise<KnownChange | undefined> {
    const { change } = entry;
    if (change.is === 'command') {
      const reversal = undoOf(entry);
      return (await isRestored(change, this.#deps)) ? undefined : reversal;
    }
    if (change.is === 'remove-tree') return undoOf(entry);
    const differing = await compareWithPrevious(filePartsOf(entry), this.#deps.files);
    if (differing.length === 0) return undefined;
    if (change.is !== 'tree') return undoOf(entry);
    const paths = new Set(differing.map(({ path }) => path));
    const parts = partsOf(entry).filter(([{ path }]) => paths.has(path));
    return { ...change, parts: parts.map((part) => undoOfFile(...part)).toReversed() };
  }

  /** @throws {AppError} CONFLICT if a file still differs from its backup afterwards */
  async #revert(entry: JournalEntry, reversal: KnownChange): Promise<string> {
    const id = await this.#carryOut(reversal, { rule: UNDO + entry.id });
    const left = await this.#compare([entry]);
    if (left.length > 0) throw new AppError('CONFLICT', unrestoredText(left));
    return id;
  }

  /** A new directory may stay, because other files can be in it. */
  #compare(entries: readonly JournalEntry[]): Promise<Unrestored[]> {
    const parts = entries.flatMap(filePartsOf).filter(([{ is }]) => is !== 'directory');
    return compareWithPrevious(parts, this.#deps.files);
  }

  async #carryOut(change: Change, by: Author, onBegin?: ChangeOptions['onBegin']): Promise<string> {
    const entry = await this.#begin(change, by);
    try {
      onBegin?.(entry.id);
    } catch (error) {
      this.#deps.journal.drop(entry);
      throw error;
    }
    return this.#complete(entry);
  }

  /** @throws {AppError} if no backup can be kept */
  async #begin(change: Change, by: Author): Promise<JournalEntry> {
    try {
      return await this.#deps.journal.begin(by, async (folder) => {
        const known = change.is === 'unpack' ? await unpack(change, folder, this.#deps) : change;
        const before = await backUp(known, folder, this.#deps);
        return { change: await withState(known, 'before', this.#deps), before };
      });
    } catch (cause) {
      if (AppError.is(cause)) throw cause;
      const message = `${objectOf(change)} was not changed: failed to back it up in the agent's data directory: ${failureReason(cause)}`;
      throw new AppError('INVALID', message, { cause });
    }
  }

  async #complete(entry: JournalEntry): Promise<string> {
    const { id, change, rule } = entry;
    const applied = await this.#apply(entry).catch(async (error: unknown) => {
      throw await this.#recordFailure(entry, error);
    });
    await this.#finish(entry, applied);
    // The rule's next inspection reports a label that is still wrong.
    await labelNewPaths(entry, this.#deps).catch((error: unknown) => {
      this.#deps.log.warn('failed to set SELinux labels', { id, reason: messageOf(error) });
    });
    this.#deps.log.info('change applied', { change: changeText(change), rule, id });
    return id;
  }

  /** If this fails, the entry and its backup stay, and the next agent finishes it. */
  async #finish(entry: JournalEntry, applied: KnownChange): Promise<void> {
    const { journal, log } = this.#deps;
    const change = await withState(applied, 'after', this.#deps);
    try {
      journal.finish(entry, change);
    } catch (error) {
      log.warn('failed to record a change', { id: entry.id, reason: messageOf(error) });
    }
  }

  /** @returns the error to report */
  async #recordFailure(entry: JournalEntry, error: unknown): Promise<unknown> {
    const { change } = entry;
    // A failed command may have had effects.
    if (change.is === 'command') await this.#finish(entry, change);
    else if (change.is !== 'tree' && AppError.is(error) && error.code === 'CONFLICT')
      this.#deps.journal.drop(entry);
    else if (change.is === 'remove-tree') await this.#finish(entry, change);
    else {
      const left = await this.#settleFailed(entry);
      if (left !== undefined) return new AppError('INVALID', `${messageOf(error)}; ${left}`);
    }
    return error;
  }

  /**
   * Discards the entry of a failed file change, unless some of it is in effect.
   * @returns what is in effect, and how to revert it
   */
  async #settleFailed(entry: JournalEntry): Promise<string | undefined> {
    const left = await this.#compare([entry]);
    if (left.length === 0) return void this.#deps.journal.drop(entry);
    await this.#finish(entry, entry.change);
    return `${unrestoredText(left)}; to try again, run "opsbro compliance undo ${entry.id}"`;
  }

  /** @returns the change as applied */
  async #apply(entry: JournalEntry): Promise<KnownChange> {
    const { change } = entry;
    const { writer } = this.#deps;
    if (change.is === 'command') await runCommand(change, this.#deps);
    else if (change.is === 'remove-tree') await writer.removeTree(change, tempName(entry));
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
