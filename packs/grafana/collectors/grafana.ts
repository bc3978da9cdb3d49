import {
  type CollectorParameters,
  defineCollector,
  missingConfiguration,
  notEligible,
} from '@/agent/collectors/define-collector';
import { readServiceUrl } from '@/agent/collectors/network/service-url';
import { fact, gauge } from '@/agent/collectors/shape';
import { dataSourcesOf, GrafanaAccessError, register } from '../data-sources';

/** Modifies only its own two data sources. */
export default defineCollector({
  name: 'grafana',
  summary: 'Registers OpsBro data sources in Grafana.',
  intervalMs: 300_000,
  fix: 'Check the pack parameters: opsbro packs show grafana',
  shape: {
    data_sources: gauge('count', 'Data sources that are up to date.'),
    written: gauge('count', 'Data sources created or updated in this run.'),
    registered: fact<string[]>('Names of the data sources in Grafana.'),
  },
  async collect({ parameters, keep, signal }) {
    if (parameters.text('url') === '') return notEligible('parameter grafana.url is not set');
    const settings = readSettings(parameters);
    const missing = (['token', 'server', 'server_token'] as const).find(
      (name) => settings[name] === '',
    );
    if (missing !== undefined) {
      return missingConfiguration(
        `parameter grafana.${missing} is not set`,
        `opsbro packs parameters set grafana ${missing} …`,
      );
    }
    // New settings are always written once, because Grafana does not return passwords.
    const state = await keep(JSON.stringify(settings), async () => ({
      isFresh: true,
      close: () => undefined,
    }));
    const api = { url: settings.url, token: settings.token, signal };
    const sources = dataSourcesOf(settings.server);
    const secret = { password: settings.server_token, isFresh: state.isFresh };
    let written = 0;
    try {
      for (const source of sources) if (await register(source, secret, api)) written += 1;
    } catch (error) {
      if (!(error instanceof GrafanaAccessError)) throw error;
      return missingConfiguration(
        error.message,
        'Set grafana.token to a service account token with permission to write data sources.',
      );
    }
    state.isFresh = false;
    const registered = sources.map(({ name }) => name);
    return { kind: 'data', data: { data_sources: sources.length, written, registered } };
  },
});

/** @throws {Error} naming the parameter and what was expected */
function readSettings(parameters: CollectorParameters) {
  const addressOf = (name: 'url' | 'server') => {
    const text = parameters.text(name);
    return text === '' ? '' : readServiceUrl(text, `grafana.${name}`).url.replace(/\/+$/, '');
  };
  return {
    url: addressOf('url'),
    server: addressOf('server'),
    token: parameters.text('token'),
    server_token: parameters.text('server_token'),
  };
}
