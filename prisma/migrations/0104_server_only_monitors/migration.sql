ALTER TABLE "PackRevision" ADD COLUMN "omitsMonitors" BOOLEAN NOT NULL DEFAULT false;
