ALTER TABLE "PackRevision" ADD COLUMN "isInternal" BOOLEAN NOT NULL DEFAULT false;

ALTER TABLE "PackRolloutNode"
  ADD COLUMN "isSent" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "isRolledBack" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "probes" JSONB NOT NULL DEFAULT '[]',
  ADD COLUMN "newFailures" JSONB NOT NULL DEFAULT '[]',
  ADD COLUMN "editedChecks" JSONB NOT NULL DEFAULT '[]';

-- A node that has reported a later revision has confirmed an earlier rollback.
UPDATE "PackRolloutNode" sent SET "isSent" = true, "isRolledBack" = EXISTS (
  SELECT FROM "NodePacks" packs JOIN "PackRollout" rollout ON rollout.scope = packs.scope
  WHERE packs."nodeId" = sent."nodeId" AND packs.scope = sent.scope AND packs.revision > sent.revision
    AND rollout.revision = sent.revision AND rollout.state = 'undone')
WHERE state IN ('handed', 'taken', 'failed');
