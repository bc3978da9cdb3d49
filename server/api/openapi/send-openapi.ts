import type { ServerResponse } from 'node:http';
import { sendJson } from '../http/responses';

/** Sends the OpenAPI document. */
export async function sendOpenApi(response: ServerResponse): Promise<void> {
  const { default: document } = await import('./openapi.json');
  sendJson(response, 200, document);
}
