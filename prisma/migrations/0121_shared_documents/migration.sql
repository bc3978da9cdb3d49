-- Stored documents stay where they are. A node's documents move to a set when its agent next reports them all.

CREATE TABLE "DocumentSet" (
    "hash" TEXT NOT NULL,
    "kind" TEXT NOT NULL,

    CONSTRAINT "DocumentSet_pkey" PRIMARY KEY ("hash")
);

CREATE TABLE "SharedDocument" (
    "hash" TEXT NOT NULL,
    "key" TEXT NOT NULL,
    "json" JSONB NOT NULL,

    CONSTRAINT "SharedDocument_pkey" PRIMARY KEY ("hash","key")
);

CREATE TABLE "NodeDocumentSet" (
    "nodeId" TEXT NOT NULL,
    "kind" TEXT NOT NULL,
    "hash" TEXT NOT NULL,
    "replaced" TEXT[],
    "at" TIMESTAMPTZ(3) NOT NULL,
    "epoch" TEXT NOT NULL,
    "sequence" BIGINT NOT NULL,

    CONSTRAINT "NodeDocumentSet_pkey" PRIMARY KEY ("nodeId","kind")
);

CREATE INDEX "SharedDocument_key_idx" ON "SharedDocument"("key");

CREATE INDEX "NodeDocumentSet_hash_idx" ON "NodeDocumentSet"("hash");

ALTER TABLE "SharedDocument" ADD CONSTRAINT "SharedDocument_hash_fkey" FOREIGN KEY ("hash") REFERENCES "DocumentSet"("hash") ON DELETE CASCADE ON UPDATE CASCADE;

ALTER TABLE "NodeDocumentSet" ADD CONSTRAINT "NodeDocumentSet_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;

ALTER TABLE "NodeDocumentSet" ADD CONSTRAINT "NodeDocumentSet_hash_fkey" FOREIGN KEY ("hash") REFERENCES "DocumentSet"("hash") ON DELETE RESTRICT ON UPDATE CASCADE;
