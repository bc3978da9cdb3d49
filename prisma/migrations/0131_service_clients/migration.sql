CREATE TABLE "ServiceClient" (
    "nodeId" TEXT NOT NULL,
    "roleId" TEXT NOT NULL,
    "lastUsedAt" TIMESTAMPTZ(3) NOT NULL,

    CONSTRAINT "ServiceClient_pkey" PRIMARY KEY ("nodeId","roleId")
);

ALTER TABLE "ServiceClient" ADD CONSTRAINT "ServiceClient_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
