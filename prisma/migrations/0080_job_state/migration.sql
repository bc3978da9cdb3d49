-- CreateTable
CREATE TABLE "JobState" (
    "job" TEXT NOT NULL,
    "state" JSONB NOT NULL,

    CONSTRAINT "JobState_pkey" PRIMARY KEY ("job")
);
