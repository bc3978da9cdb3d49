import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { ScriptError } from '../stages.mjs';

/**
 * @typedef {object} ConsoleApi
 * @property {(procedure: string, input?: object) => Promise<any>} query
 * @property {(procedure: string, input: object) => Promise<any>} mutate
 */

/**
 * The server's API over its console socket. The launcher cannot import the typed client.
 * @param {string} data the launcher's data directory
 * @returns {ConsoleApi}
 */
export function consoleApi(data) {
  const socketPath = join(data, 'server/control.sock');
  const headers = { 'x-opsbro-user': 'demo', 'content-type': 'application/json' };

  /** @param {string} path @param {string} [body] @returns {Promise<any>} */
  async function call(path, body) {
    const method = body === undefined ? 'GET' : 'POST';
    const sent = request({ socketPath, path: `/trpc/${path}`, method, headers, agent: false });
    const [response] = await once(sent.end(body), 'response');
    const { result, error } = /** @type {any} */ (await json(response));
    if (error !== undefined) throw new ScriptError(error.json.message);
    return result.data.json;
  }

  return {
    query(procedure, input) {
      const search = input && `?input=${encodeURIComponent(JSON.stringify({ json: input }))}`;
      return call(procedure + (search ?? ''));
    },
    mutate: (procedure, input) => call(procedure, JSON.stringify({ json: input })),
  };
}
