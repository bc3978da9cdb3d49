CREATE TABLE "CheckEvidence" (
    "id" BIGSERIAL NOT NULL,
    "nodeId" TEXT NOT NULL,
    "check" TEXT NOT NULL,
    "item" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,
    "processes" JSONB,
    "log" JSONB,

    CONSTRAINT "CheckEvidence_pkey" PRIMARY KEY ("id")
);

CREATE INDEX "CheckEvidence_at_idx" ON "CheckEvidence"("at");

CREATE UNIQUE INDEX "CheckEvidence_nodeId_check_item_at_key" ON "CheckEvidence"("nodeId", "check", "item", "at");

ALTER TABLE "CheckEvidence" ADD CONSTRAINT "CheckEvidence_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
