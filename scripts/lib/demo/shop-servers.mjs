// The programs that the demo's agents manage. They know nothing of OpsBro, only their own files.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const RELOAD_MS = 500;
const BACKEND_TIMEOUT_MS = 2_000;
const PLAIN_TEXT = { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' };

/** A web node's shop. It follows `shop.conf`, and stops if that names a release which is missing. */
export class ShopServer {
  #node;
  #releases;
  #onChange;
  #timer;
  #page = '';
  /** @type {number | undefined} */
  #port;
  /** @type {import('node:http').Server | undefined} */
  #server;

  /**
   * @param {import('./shop-pack.mjs').WebNode} node
   * @param {string} releases the directory with a page for each release
   * @param {() => void} onChange called when it starts, stops or changes its port
   */
  constructor(node, releases, onChange) {
    this.#node = node;
    this.#releases = releases;
    this.#onChange = onChange;
    this.#reload();
    this.#timer = setInterval(() => this.#reload(), RELOAD_MS);
  }

  /** @returns {number | undefined} undefined while it is stopped */
  get port() {
    return this.#port;
  }

  close() {
    clearInterval(this.#timer);
    closeServer(this.#server);
  }

  #reload() {
    const settings = readText(join(this.#node.directory, 'shop.conf'));
    const [, release] = /^release=([\d.]+)$/m.exec(settings) ?? [];
    const wanted = Number(/^port=(\d+)$/m.exec(settings)?.[1]);
    this.#page = release === undefined ? '' : readText(join(this.#releases, `${release}.txt`));
    const port = this.#page !== '' && wanted > 0 && wanted < 65_536 ? wanted : undefined;
    if (port === this.#port) return;
    closeServer(this.#server);
    this.#port = port;
    this.#server = port === undefined ? undefined : this.#listen(port);
    this.#onChange();
  }

  /** @param {number} port @returns {import('node:http').Server} */
  #listen(port) {
    const { name, address } = this.#node;
    const server = createServer((_request, response) => {
      response.writeHead(200, PLAIN_TEXT).end(`${this.#page}Served by ${name}\n`);
    });
    // The port is in use. The next reload tries again.
    server.on('error', () => {
      this.#port = undefined;
    });
    return server.listen(port, address);
  }
}

/**
 * A round-robin load balancer, which reads its banner and backends from a generated file.
 * @param {string} path
 * @param {{ address: string, port: number }} listen
 * @returns {Promise<{ url: string, backends(): string[], close(): void }>}
 */
export async function openBalancer(path, { address, port }) {
  const backends = () =>
    Array.from(readText(path).matchAll(/^backend \S+ (127\.[\d.]+:\d+)$/gm), ([, one = '']) => one);
  let turn = 0;
  const server = createServer(async (request, response) => {
    if (request.url !== '/') return void response.writeHead(404, PLAIN_TEXT).end('Not found\n');
    const all = backends();
    turn = (turn + 1) % Math.max(all.length, 1);
    for (const backend of [...all.slice(turn), ...all.slice(0, turn)]) {
      const page = await fetchPage(backend).catch(() => undefined);
      if (page === undefined) continue;
      const [, banner = ''] = /^banner (.*)$/m.exec(readText(path)) ?? [];
      return void response.writeHead(200, PLAIN_TEXT).end(`${banner}\n\n${page}`);
    }
    response.writeHead(503, PLAIN_TEXT).end('No backend is available\n');
  }).listen(port, address);
  await once(server, 'listening');
  return { url: `http://${address}:${port}/`, backends, close: () => closeServer(server) };
}

/** @param {string} backend @returns {Promise<string>} */
async function fetchPage(backend) {
  const signal = AbortSignal.timeout(BACKEND_TIMEOUT_MS);
  const [response] = await once(get(`http://${backend}/`, { agent: false, signal }), 'response');
  return text(response);
}

/** @param {import('node:http').Server | undefined} server */
function closeServer(server) {
  server?.close();
  server?.closeAllConnections();
}

/** @param {string} path @returns {string} empty if the file cannot be read */
function readText(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
