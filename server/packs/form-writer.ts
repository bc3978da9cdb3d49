import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackDraftCheck, PackFileChange, SavedRevision } from '@/common/packs/pack-revision';
import { rolloutPlan } from '@/common/packs/rollout';
import { frozenBy } from '@/common/packs/rollout-policy';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { RevisionService } from './revision-service';
import { readPolicyFor } from './rollouts/token-policy';

export interface FormWriterDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly revisions: RevisionService;
}

interface FormEdit {
  readonly scope: string;
  readonly reason: string;
  /** Whether the files are validated first, as agents would load them. */
  readonly isForAgents: boolean;
  changes(files: PackTexts): readonly PackFileChange[];
}

export type WriteForm = (edit: FormEdit, by: Actor) => Promise<SavedRevision>;

const UNCHECKED: PackDraftCheck = { by: null, faults: [] };
const ONE_WAVE = rolloutPlan.parse({ waves: ['all'], holdMs: 1_000, awayMs: 0 });

/** Saves monitoring forms as pack revisions, without waves. Approvals and freezes still apply. */
export function createFormWriter({ database, clock, revisions }: FormWriterDeps): WriteForm {
  return async ({ scope, reason, isForAgents, ...edit }, by) => {
    const { revision: base, files } = await revisions.files(scope);
    const texts = new Map(files.map(({ path, text }) => [path, text]));
    const changes = edit
      .changes(texts)
      .filter(({ path, text }) => text !== (texts.get(path) ?? null));
    if (changes.length === 0) return { revision: base, pending: '' };
    const draft = { scope, base, changes };
    const { faults, warnings } = isForAgents ? await revisions.check(draft) : UNCHECKED;
    if (faults.length > 0) throw new AppError('INVALID', faults.join(' '));
    const policy = await readPolicyFor(database, by);
    const frozen = frozenBy(policy, clock.wallMs());
    const freeze = frozen === undefined ? '' : `Deployments are ${frozen}.`;
    const pending = policy.needsApproval ? 'A second user must approve this change.' : freeze;
    // Validated above. A removal is never blocked by what still refers to it.
    const push = {
      ...draft,
      reason,
      follows: [],
      skipValidation: true,
      ...(pending !== '' && { rollout: ONE_WAVE }),
    };
    return {
      revision: (await revisions.push(push, by)).revision,
      pending,
      ...(warnings && { warnings }),
    };
  };
}

/** Adds the manifest of a pack that forms write to, unless it exists. */
export function manifestChange(files: PackTexts, name: string, summary: string): PackFileChange[] {
  const path = `${name}/pack.yaml`;
  return files.has(path)
    ? []
    : [{ path, text: `name: ${name}\nversion: 1.0.0\nsummary: ${summary}\n` }];
}
