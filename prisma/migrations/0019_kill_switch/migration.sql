-- CreateTable
CREATE TABLE "FleetSwitch" (
    "id" TEXT NOT NULL,
    "serial" BIGINT NOT NULL,
    "pause" JSONB,

    CONSTRAINT "FleetSwitch_pkey" PRIMARY KEY ("id")
);

-- CreateTable
CREATE TABLE "NodeSwitch" (
    "nodeId" TEXT NOT NULL,
    "serial" BIGINT NOT NULL,
    "isPaused" BOOLEAN NOT NULL,

    CONSTRAINT "NodeSwitch_pkey" PRIMARY KEY ("nodeId")
);

-- AddForeignKey
ALTER TABLE "NodeSwitch" ADD CONSTRAINT "NodeSwitch_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
