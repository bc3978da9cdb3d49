// Prints the configuration of an Uptime Kuma 2 that uses MariaDB. Run it in Kuma's directory.
const { readFileSync } = require('node:fs');
const { userInfo } = require('node:os');
const { createConnection } = require('mysql2/promise');

const data = process.env.DATA_DIR ?? 'data';
const config = JSON.parse(readFileSync(`${data}/db-config.json`, 'utf8'));
const { hostname: host, port, username: user, password, dbName: database, socketPath } = config;
const embedded = {
  socketPath: `${data}/run/mariadb.sock`,
  user: userInfo().username,
  database: 'kuma',
};
const external = { host, port, user, password, database, socketPath };
const TABLES = `monitor tag monitor_tag notification monitor_notification
  proxy maintenance status_page setting`;

async function main() {
  const db = await createConnection(config.type === 'embedded-mariadb' ? embedded : external);
  const uptimeKuma = {};
  for (const table of TABLES.split(/\s+/)) {
    const filter = table === 'setting' ? "WHERE `key` = 'tlsExpiryNotifyDays'" : '';
    [uptimeKuma[table]] = await db.query(`SELECT * FROM ${table} ${filter}`);
  }
  console.log(JSON.stringify({ uptimeKuma }, (_, value) => value ?? undefined));
  await db.end();
}
void main();
