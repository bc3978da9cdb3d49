CREATE TABLE "SampleQueue" (
    "id" BIGSERIAL NOT NULL,
    "part" TEXT NOT NULL,
    "server" TEXT NOT NULL,
    "queuedAt" TIMESTAMPTZ(3) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "sentAt" TIMESTAMPTZ(3),
    "receiptAt" TIMESTAMPTZ(3),
    "data" BYTEA NOT NULL,

    CONSTRAINT "SampleQueue_pkey" PRIMARY KEY ("id")
);

CREATE INDEX "SampleQueue_sentAt_idx" ON "SampleQueue"("sentAt");

-- The data is already packed.
ALTER TABLE "SampleQueue" ALTER COLUMN "data" SET STORAGE EXTERNAL;
