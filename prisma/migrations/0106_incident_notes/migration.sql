-- CreateTable
CREATE TABLE "IncidentNote" (
    "id" TEXT NOT NULL,
    "note" JSONB NOT NULL,
    "createdAt" TIMESTAMPTZ(3) NOT NULL,
    "resolvedAt" TIMESTAMPTZ(3),

    CONSTRAINT "IncidentNote_pkey" PRIMARY KEY ("id")
);
