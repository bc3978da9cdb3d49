-- With the metric first, a new node wrote one index page for each of its metrics.
DROP INDEX "Series_metric_nodeId_liveDay_idx";
CREATE INDEX "Series_nodeId_metric_liveDay_idx" ON "Series"("nodeId", "metric", "liveDay");
-- The index above also finds all live series of a node.
DROP INDEX "Series_nodeId_liveDay_idx";
