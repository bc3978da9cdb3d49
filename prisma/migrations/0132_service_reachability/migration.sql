CREATE TABLE "ServiceReachability" (
    "nodeId" TEXT NOT NULL,
    "roleId" TEXT NOT NULL,
    "status" JSONB NOT NULL,
    "hasProblem" BOOLEAN NOT NULL DEFAULT false,
    "isForgotten" BOOLEAN NOT NULL DEFAULT false,

    CONSTRAINT "ServiceReachability_pkey" PRIMARY KEY ("nodeId","roleId")
);

ALTER TABLE "ServiceReachability" ADD CONSTRAINT "ServiceReachability_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
