-- An existing fleet only records the alerts that compare a host with its past, until an operator
-- ends this silence. A daily window of one day never ends.
WITH added AS (
  SELECT jsonb_agg(added_id) AS checks FROM unnest(ARRAY[
    'reachability.apache', 'reachability.haproxy', 'reachability.memcached',
    'reachability.mongodb', 'reachability.mysql', 'reachability.nginx',
    'reachability.nut', 'reachability.postfix', 'reachability.postgresql',
    'reachability.proxmox', 'reachability.rabbitmq', 'reachability.redis',
    'linux.unclean-reboot',
    'linux.listeners', 'linux.service-programs', 'linux.user-services',
    'linux.links', 'linux.thin-pools',
    'mongodb.replication-sources', 'mysql.replication-sources', 'redis.replication-sources',
    'linux.error-output', 'linux.timer-run-time', 'postfix.backlog',
    'rabbitmq.backlog', 'redis.backlog', 'webserver.success-ratio',
    'webserver.traffic'
  ]) AS added_id
  -- A check that an older agent reports under such an ID is the user's own, and keeps notifying.
  WHERE NOT EXISTS (
    SELECT FROM "NodeCheck" own JOIN "Node" node ON node.id = own."nodeId"
    WHERE own."check" = added_id AND (node.capabilities ? 'service-probes') IS NOT TRUE)
)
INSERT INTO "AlertSilence" (id, silence, "createdBy", "createdById", "createdAt")
SELECT 'upgrade-0-5-0', jsonb_build_object(
    'kind', 'silence',
    'matcher', jsonb_build_object('checks', checks),
    'reason', 'The new alerts of version 0.5.0 are only recorded until you enable them on Overview.',
    'startsMs', floor(extract(epoch FROM now() - interval '1 day'))::bigint * 1000,
    'durationMs', 86400000,
    'recurrence', '{"rule": "FREQ=DAILY", "timeZone": "UTC"}'::jsonb
  ), 'OpsBro', '', now()
FROM added WHERE checks IS NOT NULL AND EXISTS (SELECT FROM "Node");
