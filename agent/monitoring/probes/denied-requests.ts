import { MINUTE_MS } from '@/common/base/duration';

/** By default, fail2ban bans an address at five denied requests in ten minutes. */
const WINDOW_MS = 10 * MINUTE_MS;
const DENIED_MAX = 3;

/**
 * Rations the requests that each host denies to this one, over all its ports and services, whatever
 * the server asks for.
 */
export class DeniedRequests {
  #requests: { readonly address: string; readonly atMs: number }[] = [];

  /**
   * Counts a request as denied until its response shows otherwise.
   * @returns the function to call with the response; undefined if no request may be sent
   */
  begin(address: string, nowMs: number): ((isDenied: boolean) => void) | undefined {
    this.#requests = this.#requests.filter(({ atMs }) => nowMs - atMs < WINDOW_MS);
    if (this.#requests.filter((one) => one.address === address).length >= DENIED_MAX)
      return undefined;
    const request = { address, atMs: nowMs };
    this.#requests.push(request);
    return (isDenied) => {
      if (!isDenied) this.#requests = this.#requests.filter((one) => one !== request);
    };
  }
}
