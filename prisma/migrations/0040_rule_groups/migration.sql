-- CreateTable
CREATE TABLE "RuleGroup" (
    "key" TEXT NOT NULL,
    "status" TEXT NOT NULL,

    CONSTRAINT "RuleGroup_pkey" PRIMARY KEY ("key")
);
