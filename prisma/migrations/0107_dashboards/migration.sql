-- CreateTable
CREATE TABLE "Dashboard" (
    "name" TEXT NOT NULL,
    "text" TEXT NOT NULL,
    "replacedFile" TEXT,

    CONSTRAINT "Dashboard_pkey" PRIMARY KEY ("name")
);
