-- Node health counts the collectors that need set-up, without reading every collector of a node.
CREATE INDEX "NodeCollector_state_nodeId_idx" ON "NodeCollector"("state", "nodeId");
