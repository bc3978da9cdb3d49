-- AlterTable
ALTER TABLE "AlertExternal" ADD COLUMN     "expiresAt" TIMESTAMPTZ(3),
ADD COLUMN     "group" TEXT;
