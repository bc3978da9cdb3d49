ALTER TABLE "Node" ADD COLUMN "lastGossipAddresses" TEXT[] DEFAULT ARRAY[]::TEXT[];

UPDATE "Node" SET "lastGossipAddresses" = "gossipAddresses";

CREATE TABLE "RemovedNode" (
    "id" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,

    CONSTRAINT "RemovedNode_pkey" PRIMARY KEY ("id")
);
