ALTER TABLE "NodeDocumentSet" ADD COLUMN "states" JSONB;

CREATE TABLE "NodeInactive" (
    "nodeId" TEXT NOT NULL,
    "kind" TEXT NOT NULL,
    "entries" JSONB NOT NULL,

    CONSTRAINT "NodeInactive_pkey" PRIMARY KEY ("nodeId","kind")
);

ALTER TABLE "NodeInactive" ADD CONSTRAINT "NodeInactive_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
