import { findTestTemplate } from './test-database';
import { findPostgresTemplate, onPostgres } from './test-postgres';

/** For `globalSetup`: creates the templates before test timeouts start. */
export default async function setup(): Promise<void> {
  await findTestTemplate();
  if (onPostgres) await findPostgresTemplate();
}
