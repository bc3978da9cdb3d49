ALTER TABLE "Monitor" ADD COLUMN "predatesOutputGuess" BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE "RemovedMonitor" ADD COLUMN "predatesOutputGuess" BOOLEAN NOT NULL DEFAULT false;

-- Version 0.3.0 introduced both the guess and "versions", which it writes with every status.
UPDATE "Monitor" SET "predatesOutputGuess" = true
WHERE NOT EXISTS (SELECT FROM "Monitor" WHERE cardinality(versions) > 0);
