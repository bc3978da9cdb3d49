-- AlterTable
ALTER TABLE "PackRollout" ADD COLUMN     "superseded" INTEGER[] DEFAULT ARRAY[]::INTEGER[];

-- AlterTable
ALTER TABLE "PackRolloutNode" ADD COLUMN     "pinned" INTEGER;

-- CreateTable
CREATE TABLE "Monitor" (
    "name" TEXT NOT NULL,
    "status" JSONB NOT NULL,
    "token" TEXT NOT NULL,
    "pingAt" TIMESTAMPTZ(3),
    "pingFailed" BOOLEAN NOT NULL DEFAULT false,

    CONSTRAINT "Monitor_pkey" PRIMARY KEY ("name")
);

-- CreateTable
CREATE TABLE "MonitorEvent" (
    "name" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,
    "state" TEXT NOT NULL,

    CONSTRAINT "MonitorEvent_pkey" PRIMARY KEY ("name","at")
);

-- CreateTable
CREATE TABLE "StatusPage" (
    "id" TEXT NOT NULL,
    "settings" JSONB NOT NULL,

    CONSTRAINT "StatusPage_pkey" PRIMARY KEY ("id")
);

-- CreateTable
CREATE TABLE "NodeProcesses" (
    "nodeId" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,
    "facts" TEXT NOT NULL,

    CONSTRAINT "NodeProcesses_pkey" PRIMARY KEY ("nodeId","at")
);

-- CreateIndex
CREATE UNIQUE INDEX "Monitor_token_key" ON "Monitor"("token");

-- AddForeignKey
ALTER TABLE "MonitorEvent" ADD CONSTRAINT "MonitorEvent_name_fkey" FOREIGN KEY ("name") REFERENCES "Monitor"("name") ON DELETE CASCADE ON UPDATE CASCADE;

-- AddForeignKey
ALTER TABLE "NodeProcesses" ADD CONSTRAINT "NodeProcesses_nodeId_fkey" FOREIGN KEY ("nodeId") REFERENCES "Node"("id") ON DELETE CASCADE ON UPDATE CASCADE;
