import { connect } from 'node:net';

export const ZABBIX_PROGRAM = '/usr/sbin/zabbix_agent2';
const ZABBIX_PORT = 29_050;

const PSQL = 'setpriv --reuid postgres /usr/lib/postgresql/17/bin/psql -qtAX -c';

/** Debian's package has no PostgreSQL plugin, so it runs psql like Zabbix's agent template. */
export function zabbixConfiguration(server: string, directory: string): string {
  return `Server=${server}
ListenIP=${server === '127.0.0.1' ? server : '0.0.0.0'}
ListenPort=${ZABBIX_PORT}
LogType=console
PidFile=${directory}/zabbix.pid
PluginSocket=${directory}/zabbix.sock
UserParameter=pgsql.statistics,${PSQL} "select json_build_array((select json_agg(d) from pg_stat_database d), (select json_agg(a) from pg_stat_activity a), (select json_agg(b) from pg_stat_bgwriter b), (select count(*) from pg_locks))"
`;
}

type ItemsByInterval = Readonly<Record<number, readonly string[]>>;

const each = (key: string, values: string): string[] =>
  values.split(' ').map((value) => key.replace('%', value));

/** The usual items of a Linux host, by the interval in seconds at which OpsBro reads the same. */
function hostItems(device: string): ItemsByInterval {
  return {
    10: [
      ...each('system.cpu.util[,%]', 'user system idle iowait nice interrupt softirq steal'),
      ...each('system.cpu.load[all,%]', 'avg1 avg5 avg15'),
      ...each('vm.memory.size[%]', 'total available pavailable'),
      ...each('system.swap.size[,%]', 'total free'),
      ...each(`net.if.in[${device},%]`, 'bytes errors dropped'),
      ...each(`net.if.out[${device},%]`, 'bytes errors dropped'),
      ...['system.cpu.switches', 'system.cpu.intr', 'proc.num', 'proc.num[,,run]'],
      'vfs.file.contents[/proc/diskstats]',
    ],
    30: [...each('vfs.fs.size[/,%]', 'total used pused'), 'vfs.fs.inode[/,pfree]'],
    60: [
      ...['system.uptime', 'system.uname', 'system.hostname', 'kernel.maxfiles'],
      ...['vfs.file.cksum[/etc/passwd]', 'net.tcp.listen[22]'],
    ],
  };
}

const SERVICE_ITEMS: ItemsByInterval = {
  10: [
    'web.page.get[127.0.0.1,nginx_status,80]',
    'proc.num[nginx]',
    'pgsql.statistics',
    'redis.info[tcp://127.0.0.1:6379]',
  ],
  30: ['systemd.unit.discovery[service]'],
};

/**
 * Polls a Zabbix agent as its server does. Fails if an item is not supported.
 * @returns a function that stops polling
 */
export async function pollZabbix(address: string, hasServices: boolean): Promise<() => void> {
  const lists = hasServices ? [hostItems('eth0'), SERVICE_ITEMS] : [hostItems('lo')];
  const timers: NodeJS.Timeout[] = [];
  for (const [seconds, keys] of lists.flatMap((list) => Object.entries(list))) {
    const poll = async (): Promise<void> => {
      for (const key of keys) await ask(address, key);
    };
    await poll();
    const again = () => void poll().catch((error) => console.warn(String(error)));
    timers.push(setInterval(again, Number(seconds) * 1_000));
  }
  return () => timers.forEach(clearInterval);
}

/** One passive check; see "Header and data length" in the Zabbix manual. */
async function ask(address: string, key: string): Promise<void> {
  const header = Buffer.alloc(13, 0);
  header.write('ZBXD\x01');
  header.writeUInt32LE(key.length, 5);
  const socket = connect(ZABBIX_PORT, address);
  socket.write(Buffer.concat([header, Buffer.from(key)]));
  const response = Buffer.concat(await socket.toArray());
  const value = response.toString('utf8', header.length);
  // CPU items are empty until they have two readings.
  const isMissing = value === '' && !key.startsWith('system.cpu.util');
  if (isMissing || value.startsWith('ZBX_NOTSUPPORTED'))
    throw new Error(`Zabbix item ${key} failed: ${value}`);
}
