export const SHOP_PORT = 8080;
export const GOOD_RELEASE = '1.4.2';
/** No node has its files, so the shop does not start. */
export const BROKEN_RELEASE = '1.5.0';
export const BANNER_KEY = 'shop/banner';
export const PORT_RULE = { rules: 'shop.configuration', rule: 'port' };

/** @typedef {Readonly<Record<string, string>>} Files texts by path */
/** @typedef {{ name: string, address: string, port: number, directory: string }} WebNode */

export const MANIFEST_PATH = 'shop/pack.yaml';
export const MANIFEST = `name: shop
version: 1.0.0
summary: The demo's web shop.
service:
  check: availability
  port: "{{parameters.port}}"
`;

const ON_WEB = `if: "is_in_group('web') and is_in_group('demo')"`;
const CONFIGURATION = '"{{parameters.directory}}/shop.conf"';

const CHECK = `summary: Shop availability
if_group: web & demo
interval: 2s
attempts: 2
critical_if: "not check_tcp({{parameters.address}}, {{parameters.port}}, timeout=1)"
ok_output: the shop accepts connections on port {{parameters.port}}
critical_output: the shop refuses connections on port {{parameters.port}}
traits:
  names_subject: true
`;

const AUDIT = `summary: Shop configuration
${ON_WEB}
mode: audit
rules:
  - name: port
    title: The shop uses its assigned port
    why: The load balancer and DNS send clients to this port.
    file-line:
      file: ${CONFIGURATION}
      match: "^port="
      line: "port={{parameters.port}}"
  - name: debug
    title: Debug mode is off
    why: Debug pages expose customer data.
    file-line:
      file: ${CONFIGURATION}
      match: "^debug="
      line: debug=false
  - name: permissions
    title: Only its owner can change the configuration
    why: It selects the code that the shop runs.
    file-rights:
      file: ${CONFIGURATION}
      permissions: "0644"
`;

const RELEASE = `summary: Shop release
${ON_WEB}
mode: enforce
rules:
  - name: release
    title: The shop runs the deployed release
    why: All web nodes must serve the same version.
    file-line:
      file: ${CONFIGURATION}
      match: "^release="
      line: "release={{parameters.release}}"
`;

const TEMPLATE = `banner {{ kv_get('${BANNER_KEY}', '') }}
{% for member in service_members('shop', min=1) %}
backend {{ member.name }} {{ member.address }}:{{ member.port }}
{% endfor %}
`;

/**
 * The service, its check and its rules.
 * @param {string} directory the site's directory
 * @param {readonly WebNode[]} nodes
 * @returns {Files}
 */
export function shopFiles(directory, nodes) {
  const overrides = nodes.map(
    ({ name, address, port, directory: own }) =>
      `  ${name}:\n    address: ${address}\n    port: ${port}\n    directory: ${JSON.stringify(own)}\n`,
  );
  return {
    [MANIFEST_PATH]: MANIFEST,
    ...releaseFiles(directory, GOOD_RELEASE),
    'shop/parameter-overrides.yaml': `nodes:\n${overrides.join('')}`,
    'shop/checks/availability.yaml': CHECK,
    'shop/compliance/configuration.yaml': AUDIT,
    'shop/compliance/release.yaml': RELEASE,
  };
}

/**
 * @param {string} directory the site's directory
 * @param {string} release
 * @returns {Files}
 */
export function releaseFiles(directory, release) {
  return {
    'shop/parameters.yaml': `release: { type: string, default: "${release}", help: Version that the web nodes run. }
port: { type: int, default: ${SHOP_PORT}, min: 1, max: 65535, help: TCP port of the shop. }
address: { type: string, default: "127.0.0.1", help: Listen address of the shop. }
directory: { type: string, default: ${JSON.stringify(directory)}, help: Directory of shop.conf. }
`,
  };
}

/**
 * The generator of the load balancer's backend list.
 * @param {string} path the generated file
 * @returns {Files}
 */
export function balancerFiles(path) {
  return {
    'shop/generators/backends.yaml': `summary: The load balancer's backends
if: "is_in_group('balancer') and is_in_group('demo')"
path: ${JSON.stringify(path)}
template: backends.tpl
permissions: "0644"
`,
    'shop/generators/templates/backends.tpl': TEMPLATE,
  };
}

/**
 * @param {string} url the load balancer
 * @param {string | undefined} tlsTarget its HTTPS address and port
 * @returns {Files}
 */
export function monitorFiles(url, tlsTarget) {
  const certificate = `title: Shop certificate
type: tls
target: "${tlsTarget}"
verify: false
group: demo
`;
  return {
    ...(tlsTarget !== undefined && { 'monitors/targets/shop-certificate.yaml': certificate }),
    'monitors/pack.yaml': 'name: monitors\nversion: 1.0.0\nsummary: Uptime monitors.\n',
    'monitors/targets/shop.yaml': `title: Shop
type: http
target: ${url}
contains: Served by
interval: 10s
group: demo
`,
  };
}
