import { oneLine } from '@/agent/collectors/containers/engine-api';

export type Labels = Readonly<Record<string, unknown>> | null | undefined;

/** Their orchestrators replace containers under new names. */
const MANAGED_LABELS = [
  'com.docker.swarm.task.id',
  'io.kubernetes.pod.name',
  'com.hashicorp.nomad.alloc_id',
  'com.amazonaws.ecs.task-arn',
  'com.gitlab.gitlab-runner.managed',
];

export function composeOf(labels: Labels): { project?: string; service?: string } {
  const [project, service] = ['project', 'service'].map((key) => {
    const value = labels?.[`com.docker.compose.${key}`] ?? labels?.[`io.podman.compose.${key}`];
    return typeof value === 'string' ? oneLine(value, 100) : '';
  });
  return { ...(project && { project }), ...(service && { service }) };
}

/** Whether an orchestrator manages it, or `compose run` started it. */
export function isShortLived(name: string, labels: Labels): boolean {
  return (
    MANAGED_LABELS.some((label) => labels?.[label] !== undefined) ||
    labels?.['com.docker.compose.oneoff'] === 'True' ||
    (labels?.['io.podman.compose.project'] !== undefined && /_tmp\d+$/.test(name))
  );
}

/** Whether Compose or a systemd unit defines it as a service. */
export function isDeclared(labels: Labels): boolean {
  return composeOf(labels).service !== undefined || labels?.PODMAN_SYSTEMD_UNIT !== undefined;
}

/** During a deployment, Compose prefixes one of the two containers with an ID. */
export function lastingName(name: string, labels: Labels): string {
  return composeOf(labels).service === undefined ? name : name.replace(/^[0-9a-f]{12}_(?=.)/, '');
}
