export type Image = { id: string; tags: string[]; size_bytes: number };

const FRESH_MS = 600_000;

/** With the containerd store, Docker computes the size of each image whenever it lists them. */
export class ImageCache {
  #last: { key: string; atMs: number; images: Image[] | undefined } | undefined;

  /** @param key changes when the list is likely to have changed */
  async get(
    key: string,
    atMs: number,
    list: () => Promise<Image[] | undefined>,
  ): Promise<Image[] | undefined> {
    // A request that timed out was the most expensive one, so it is not repeated sooner.
    if (this.#last?.key !== key || atMs - this.#last.atMs >= FRESH_MS)
      this.#last = { key, atMs, images: await list() };
    return this.#last.images;
  }
}
