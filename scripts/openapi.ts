// npm run openapi: writes the OpenAPI document. A test compares the committed document with the
// router to detect API changes.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { openApiText } from './api/openapi-text';

const root = fileURLToPath(new URL('..', import.meta.url)).replace(/\/$/, '');

writeFileSync(`${root}/server/api/openapi/openapi.json`, openApiText(root));
