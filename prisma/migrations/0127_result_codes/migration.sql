ALTER TABLE "NodeCheck" ADD COLUMN "reasonCode" TEXT,
ADD COLUMN "failedCollector" TEXT;
