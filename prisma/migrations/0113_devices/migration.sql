-- AlterTable
ALTER TABLE "Node" ADD COLUMN     "deviceState" TEXT;

-- CreateTable
CREATE TABLE "Device" (
    "nodeId" TEXT NOT NULL,
    "settings" JSONB NOT NULL,
    "version" TEXT NOT NULL,
    "watches" JSONB NOT NULL DEFAULT '{}',
    "revision" INTEGER NOT NULL DEFAULT 0,
    "polls" INTEGER NOT NULL DEFAULT 0,
    "failures" INTEGER NOT NULL DEFAULT 0,
    "error" TEXT NOT NULL DEFAULT '',
    "polledBy" TEXT NOT NULL DEFAULT '',
    "memory" JSONB,

    CONSTRAINT "Device_pkey" PRIMARY KEY ("nodeId")
);

-- AddForeignKey
ALTER TABLE "Device" ADD CONSTRAINT "Device_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
