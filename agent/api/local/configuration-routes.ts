import { ConfigError } from '@/agent/config/config-error';
import { RENAMED_SETTINGS } from '@/agent/config/original-settings';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { type Handlers, type Route, routesOf } from './route';

/** Settings that run programs, grant access or hold secrets are changed only in the file. */
const UPDATABLE = ['name', 'groups', 'zone', 'logLevel', 'gossip', 'collectors', 'outbox', 'store'];

export const PACK_SYNC_HANDLERS = {
  async publishPack(api, _name, body) {
    const sync = api.modules().get('packSync');
    const { publication } = await import('@/agent/cluster/pack-sync/pack-sync');
    const request = publication.safeParse(parseJson(body)).data;
    if (request === undefined)
      throw new AppError('INVALID', 'Expected level, pack and masterKeyFile.');
    await sync.publish(request);
    return null;
  },
  fetchPacks: (api, node) => api.modules().get('packSync').copyFrom(api.member(node).metadata.id),
} satisfies Handlers<'packSync'>;

export const CONFIGURATION_ROUTES: readonly Route[] = [
  ...routesOf('packSync', PACK_SYNC_HANDLERS),
  {
    method: 'GET',
    path: /^\/configuration\/?$/,
    answer: (api) =>
      Object.fromEntries(api.settings().map(({ parameter, value }) => [parameter, value])),
  },
  {
    method: 'PUT',
    path: /^\/configuration\/update$/,
    answer: (api, _name, body) => updateConfiguration(api.configPath(), parseJson(body)),
  },
  {
    method: 'GET',
    path: /^\/agent\/propagate\/(?:configuration|libexec)$/,
    answer: (api) => api.modules().get('packSync').publishAll(),
  },
];

/** Writes all settings or none. */
async function updateConfiguration(path: string, given: unknown): Promise<object> {
  if (!isMapping(given)) throw new AppError('INVALID', 'Expected a JSON object of settings.');
  const changes = leavesOf(given, '');
  const sectionOf = (key: string) => (RENAMED_SETTINGS.get(key)?.key ?? key).split('.')[0] ?? '';
  const refused = changes.find(([key]) => !UPDATABLE.includes(sectionOf(key)));
  if (refused !== undefined) {
    throw new AppError(
      'FORBIDDEN',
      `Cannot set ${refused[0]}. This route sets ${UPDATABLE.join(', ')}.`,
    );
  }
  const { ConfigFile } = await import('@/agent/config/config-file');
  try {
    const file = new ConfigFile(path);
    for (const [key, value] of changes) file.set(key, value);
    file.write();
  } catch (cause) {
    throw cause instanceof ConfigError ? new AppError('INVALID', cause.message, { cause }) : cause;
  }
  return { file: path, updated: changes.map(([key]) => key), restartRequired: true };
}

function isMapping(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function leavesOf(tree: object, prefix: string): [string, unknown][] {
  return Object.entries(tree).flatMap(([key, value]): [string, unknown][] =>
    isMapping(value) && prefix.length < 200
      ? leavesOf(value, `${prefix}${key}.`)
      : [[prefix + key, value]],
  );
}
