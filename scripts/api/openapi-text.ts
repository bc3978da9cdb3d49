import { readFileSync } from 'node:fs';
import { openApiDocument } from './openapi-document';

/** The generated files by path, in their committed format. */
export function openApiFiles(directory: string): Record<string, string> {
  const { version } = JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
  const { document, deprecatedFields } = openApiDocument(directory, version);
  const text = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;
  return {
    'server/api/openapi/openapi.json': text(document),
    'server/platform/trpc/deprecated-fields.json': text(deprecatedFields),
  };
}
