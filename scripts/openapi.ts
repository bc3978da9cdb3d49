// npm run openapi: writes the OpenAPI document. A test compares the committed document with the
// router to detect API changes.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { openApiFiles } from './api/openapi-text';

const root = fileURLToPath(new URL('..', import.meta.url)).replace(/\/$/, '');

for (const [path, text] of Object.entries(openApiFiles(root)))
  writeFileSync(`${root}/${path}`, text);
