CREATE TABLE "ReceivedSecret" (
    "nodeId" TEXT NOT NULL,
    "secret" TEXT NOT NULL,

    CONSTRAINT "ReceivedSecret_pkey" PRIMARY KEY ("nodeId","secret")
);

ALTER TABLE "ReceivedSecret" ADD CONSTRAINT "ReceivedSecret_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
