import { z } from 'zod';
import type { Database, Sql } from '@/server/db/database';
import { jobStateStore } from '@/server/platform/jobs/job-state-store';
import { DeployedParameters } from '../parameter-queries';
import { lockRevisions } from '../revision-store';
import { type FileSecretTools, ParameterFiles } from './file-secrets';
import { findParameterRevisions } from './secret-queries';

const done = jobStateStore('encrypt-revisions', z.literal(true));

/** Encrypts the secrets in revisions of version 0.1.0, once. File hashes do not change. */
export async function encryptRevisions(database: Database, tools: FileSecretTools): Promise<void> {
  if (await done.find(database)) return;
  await database.transaction(async (sql) => {
    await lockRevisions(sql);
    if (await done.find(sql)) return;
    await encryptAll(sql, tools);
    await done.save(sql, true);
  });
}

async function encryptAll(sql: Sql, tools: FileSecretTools): Promise<void> {
  const deployed = new DeployedParameters(sql);
  const revisions = await findParameterRevisions(sql);
  // Revisions share texts, so all are read before any is replaced.
  for (const { scope, number } of revisions) await deployed.texts(scope, number);
  const seen = new Set<string>();
  for (const { scope, number, author } of revisions) {
    const texts = [...(await deployed.texts(scope, number))];
    const files = await ParameterFiles.open(sql, tools, { scope, revision: number });
    for (const [path, text] of texts) {
      const key = JSON.stringify([
        scope,
        texts.filter(([other]) => other.split('/')[0] === path.split('/')[0]),
        path,
      ]);
      if (!seen.has(key)) await files.save({ path, text }, author);
      seen.add(key);
    }
  }
}
