-- CreateTable
CREATE TABLE "PatchRun" (
    "id" SERIAL NOT NULL,
    "plan" JSONB NOT NULL,
    "state" TEXT NOT NULL,
    "reason" TEXT NOT NULL,
    "author" TEXT NOT NULL,
    "scheduleId" INTEGER,
    "untilAt" TIMESTAMPTZ(3),
    "createdAt" TIMESTAMPTZ(3) NOT NULL,
    "changedAt" TIMESTAMPTZ(3) NOT NULL,

    CONSTRAINT "PatchRun_pkey" PRIMARY KEY ("id")
);

-- CreateTable
CREATE TABLE "PatchHost" (
    "runId" INTEGER NOT NULL,
    "nodeId" TEXT NOT NULL,
    "position" INTEGER NOT NULL,
    "state" TEXT NOT NULL,
    "status" JSONB NOT NULL,
    "packages" JSONB NOT NULL,
    "output" TEXT NOT NULL,

    CONSTRAINT "PatchHost_pkey" PRIMARY KEY ("runId","nodeId")
);

-- CreateIndex
CREATE INDEX "PatchRun_state_idx" ON "PatchRun"("state");

-- CreateIndex
CREATE INDEX "PatchHost_state_idx" ON "PatchHost"("state");

-- AddForeignKey
ALTER TABLE "PatchHost" ADD CONSTRAINT "PatchHost_runId_fkey" FOREIGN KEY ("runId") REFERENCES "PatchRun"("id") ON DELETE CASCADE ON UPDATE CASCADE;
