import { readFileSync } from 'node:fs';
import { deploymentHash, packRequest, storedDeploymentJson } from './pack-peer-protocol';
import { RevisionFolder } from './revision-folder';

/** The limit per response. */
const TEXT_LENGTH_MAX = 300_000;

/** Serves the active packs to peers in the zone, limited to those that all of them may have. */
export class PackPeerServer {
  readonly #global: RevisionFolder;
  readonly #own: RevisionFolder;

  /** @param directory the revisions directory */
  constructor(directory: string) {
    this.#global = new RevisionFolder(directory, 'global');
    this.#own = new RevisionFolder(directory, 'zone');
  }

  /**
   * @param body the unvalidated request
   * @returns undefined for an invalid request or unavailable files
   */
  answer(body: unknown): unknown {
    const read = packRequest.safeParse(body);
    if (!read.success) return undefined;
    const asked = read.data;
    if (asked.ask === 'texts') return this.#texts(asked.hashes);
    const { refused } = asked;
    return {
      global: newer(this.#global, asked.global, refused),
      own: newer(this.#own, asked.own, refused),
    };
  }

  #texts(hashes: readonly string[]): readonly string[] | undefined {
    const paths = new Map([...this.#own.pathsByHash(), ...this.#global.pathsByHash()]);
    const texts: string[] = [];
    let length = 0;
    for (const hash of hashes) {
      const text = textAt(paths.get(hash));
      if (text === undefined) break;
      length += text.length;
      if (texts.length > 0 && length > TEXT_LENGTH_MAX) break;
      texts.push(text);
    }
    return texts.length > 0 ? texts : undefined;
  }
}

function textAt(path: string | undefined): string | undefined {
  try {
    return path && readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}

function newer(folder: RevisionFolder, than: number, refused: readonly string[]) {
  const order = folder.running()?.order;
  const signed = folder.signed();
  const isGiven = order?.isForAll === true && order.revision > than;
  if (!isGiven || signed === undefined || refused.includes(deploymentHash(signed))) return null;
  return storedDeploymentJson(signed);
}
