// Checks the server's raw SQL against the migrated schema. See docs/internals/testing.md.
import { fileURLToPath } from 'node:url';
import { EXCEPTIONS } from './sql-check/exceptions';
import { readStatements, serverFiles } from './sql-check/read-statements';
import { Schema } from './sql-check/schema';
import { verifyStatements } from './sql-check/verify-statements';

const root = fileURLToPath(new URL('..', import.meta.url)).slice(0, -1);
const { statements, problems } = readStatements(root, serverFiles(root), EXCEPTIONS);
await using schema = await Schema.open();
const rejections = await verifyStatements(schema, statements);

const lines = new Set([
  ...problems.map(({ place, message }) => `${place}: ${message}`),
  ...rejections.map(({ place, message, statement }) =>
    [`${place}: ${message}`, ...statement.callers].join('\n  called from '),
  ),
]);
for (const line of lines) console.error(line);
const calls = new Set(statements.map(({ place }) => place)).size;
console.log(`Checked ${statements.length} statements of ${calls} calls. Problems: ${lines.size}.`);
process.exitCode = lines.size === 0 ? 0 : 1;
