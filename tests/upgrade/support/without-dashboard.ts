import { createRequire } from 'node:module';

const REPLACE_NEXT = `import { createRequire, Module } from 'node:module';
const path = ${JSON.stringify(createRequire(import.meta.url).resolve('next'))};
const exports = () => ({
  async prepare() {},
  async close() {},
  getRequestHandler: () => (request, response) => response.writeHead(404).end(),
});
createRequire(path).cache[path] = Object.assign(new Module(path), { exports, loaded: true });`;

/** A Node.js flag with which the server does not load Next, which is slow and stores no data. */
export const WITHOUT_DASHBOARD = `--import=data:text/javascript,${encodeURIComponent(REPLACE_NEXT)}`;
