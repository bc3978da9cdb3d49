CREATE TABLE "PackDraft" (
    "userId" TEXT NOT NULL,
    "scope" TEXT NOT NULL,
    "version" INTEGER NOT NULL,
    "encrypted" BYTEA NOT NULL,

    CONSTRAINT "PackDraft_pkey" PRIMARY KEY ("userId","scope")
);

ALTER TABLE "PackDraft" ADD CONSTRAINT "PackDraft_userId_fkey" FOREIGN KEY ("userId") REFERENCES "User"("id") ON DELETE CASCADE ON UPDATE CASCADE;
