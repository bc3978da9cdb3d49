ALTER TABLE "NodePacks" ADD COLUMN "outstanding" JSONB;
