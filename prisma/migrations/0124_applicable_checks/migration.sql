-- Only checks that apply are read in these orders, and a new node first reports most as not applying.
DROP INDEX "NodeCheck_applies_rank_since_check_nodeId_idx";
DROP INDEX "NodeCheck_applies_since_check_nodeId_idx";
CREATE INDEX "NodeCheck_rank_since_check_nodeId_idx" ON "NodeCheck"("rank", "since" DESC, "check", "nodeId") WHERE (applies);
CREATE INDEX "NodeCheck_since_check_nodeId_idx" ON "NodeCheck"("since" DESC, "check", "nodeId") WHERE (applies);
