ALTER TABLE "Monitor" ADD COLUMN "versions" TEXT[] DEFAULT ARRAY[]::TEXT[];

CREATE TABLE "RemovedMonitor" (
    "token" TEXT NOT NULL,
    "name" TEXT NOT NULL,
    "removedAt" TIMESTAMPTZ(3) NOT NULL,
    "status" JSONB NOT NULL,
    "versions" TEXT[] DEFAULT ARRAY[]::TEXT[],
    "pingAt" TIMESTAMPTZ(3),
    "events" JSONB NOT NULL,

    CONSTRAINT "RemovedMonitor_pkey" PRIMARY KEY ("token")
);
