-- An existing fleet only records the alerts that compare a host with its past, until an operator
-- ends this silence. A daily window of one day never ends.
INSERT INTO "AlertSilence" (id, silence, "createdBy", "createdById", "createdAt")
SELECT 'upgrade-0-5-0', jsonb_build_object(
    'kind', 'silence',
    'matcher', '{"checks": [
      "reachability.apache", "reachability.haproxy", "reachability.memcached",
      "reachability.mongodb", "reachability.mysql", "reachability.nginx", "reachability.nut",
      "reachability.postfix", "reachability.postgresql", "reachability.proxmox",
      "reachability.rabbitmq", "reachability.redis",
      "linux.listeners", "linux.service-programs", "linux.user-services",
      "mongodb.replication-sources", "mysql.replication-sources", "redis.replication-sources",
      "linux.error-output", "linux.timer-run-time", "postfix.backlog", "rabbitmq.backlog",
      "redis.backlog", "webserver.success-ratio", "webserver.traffic"
    ]}'::jsonb,
    'reason', 'The new alerts of version 0.5.0 are only recorded until you enable them on Overview.',
    'startsMs', floor(extract(epoch FROM now() - interval '1 day'))::bigint * 1000,
    'durationMs', 86400000,
    'recurrence', '{"rule": "FREQ=DAILY", "timeZone": "UTC"}'::jsonb
  ), 'OpsBro', '', now()
WHERE EXISTS (SELECT FROM "Node");
