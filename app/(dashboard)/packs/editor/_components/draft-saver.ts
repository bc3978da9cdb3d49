import { createStore, type Store } from '@/app/_lib/store';
import { messageOf } from '@/common/base/errors';
import type { EditorDraft } from '@/common/packs/editor-draft';
import { type DraftFiles, isSame, mergeDrafts } from './draft-files';

export interface DraftState {
  readonly files: DraftFiles;
  readonly isSaved: boolean;
  /** Why the last attempt to save failed; otherwise empty. */
  readonly error: string;
}

export interface DraftServer {
  get(): Promise<EditorDraft>;
  save(draft: EditorDraft): Promise<{ readonly version: number | null }>;
  wait(delayMs: number): Promise<void>;
}

const PAUSE_MS = 500;
const RETRY_MS = 3_000;

/** Saves a draft as it changes, retries until that succeeds, and merges in other tabs' changes. */
export class DraftSaver {
  readonly state: Store<DraftState>;
  readonly #server: DraftServer;
  #saved: Omit<EditorDraft, 'files'> & { readonly files: DraftFiles };
  /** Sent without a response, so the server may have stored it. */
  #unconfirmed: DraftFiles[] = [];
  #isOutdated = false;
  #isRunning = false;

  constructor(first: EditorDraft, server: DraftServer) {
    this.#saved = first;
    this.#server = server;
    this.state = createStore<DraftState>({ files: first.files, isSaved: true, error: '' });
  }

  change(next: (files: DraftFiles) => DraftFiles): void {
    this.#publish({ files: next(this.state.get().files) });
    void this.#run();
  }

  /** Loads what was saved elsewhere. */
  refresh(): void {
    this.#isOutdated = true;
    void this.#run();
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#isOutdated || !this.state.get().isSaved) {
      try {
        if (this.#isOutdated) await this.#load();
        else await this.#save();
      } catch (error) {
        this.#publish({ error: messageOf(error) });
        await this.#server.wait(RETRY_MS);
      }
    }
    this.#isRunning = false;
  }

  async #load(): Promise<void> {
    const stored = await this.#server.get();
    this.#isOutdated = false;
    if (stored.version === this.#saved.version) return;
    const sent = this.#unconfirmed.find((files) => areSame(files, stored.files));
    const files = mergeDrafts(sent ?? this.#saved.files, this.state.get().files, stored.files);
    this.#saved = stored;
    this.#unconfirmed = [];
    this.#publish({ files, error: '' });
  }

  async #save(): Promise<void> {
    const { files } = this.state.get();
    if (!this.#unconfirmed.includes(files)) this.#unconfirmed.push(files);
    const { version } = await this.#server.save({ ...this.#saved, files: [...files] });
    if (version === null) {
      this.#isOutdated = true;
      return;
    }
    this.#saved = { ...this.#saved, version, files };
    this.#unconfirmed = [];
    this.#publish({ error: '' });
    await this.#server.wait(PAUSE_MS);
  }

  #publish(changes: Partial<DraftState>): void {
    const next = { ...this.state.get(), ...changes };
    this.state.set({ ...next, isSaved: areSame(next.files, this.#saved.files) });
  }
}

function areSame(one: DraftFiles, other: DraftFiles): boolean {
  return one.length === other.length && one.every((file, at) => isSame(file, other[at]));
}
