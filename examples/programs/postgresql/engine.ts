// One PostgreSQL server with a table of keys and values. Each request starts `psql`, so no client library is needed.
import {execFile} from 'node:child_process'
import {fileURLToPath} from 'node:url'
import {promisify} from 'node:util'
import {defineEngine} from 'chronik/engine'

const BIN = fileURLToPath(new URL('root/bin', import.meta.url))
/** PostgreSQL refuses to run as root. In a user namespace, root appears to it as `nobody`. */
const UNPRIVILEGED = process.getuid?.() === 0 ? ['unshare', '--map-user=nobody'] : []

async function run([program, ...args]: string[], signal?: AbortSignal): Promise<string> {
  const {stdout} = await promisify(execFile)(program, args, {signal})
  return stdout.trimEnd()
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

export default defineEngine({
  maxNodes: 1,
  format: ({dir}) =>
    run([...UNPRIVILEGED, `${BIN}/initdb`, '--username=test', '--auth=trust', '--no-locale', '--wal-segsize=1', dir]),
  command: ({listen}) => [
    ...UNPRIVILEGED,
    `${BIN}/postgres`,
    `--listen-addresses=${listen.client.host}`,
    `--port=${listen.client.port}`,
    '--unix-socket-directories=',
  ],
  env: ({dir}) => ({PGDATA: dir}),
  durability: {acknowledged: 'fsynced'},
  workloads: {
    kv([{host, port}]) {
      const psql = [
        `${BIN}/psql`,
        '--no-psqlrc',
        '--tuples-only',
        '--no-align',
        `postgresql://test@${host}:${port}/postgres`,
      ]
      const query = (sql: string, signal: AbortSignal) => run([...psql, '--command', sql], signal)
      return {
        async create(_, {signal}) {
          await query('CREATE TABLE IF NOT EXISTS kv (key text PRIMARY KEY, value text)', signal)
          return {}
        },
        get: async ({key}, {signal}) =>
          (await query(`SELECT value FROM kv WHERE key = ${literal(key)}`, signal)) || null,
        async put({key, value}, {signal}) {
          const row = `(${literal(key)}, ${literal(value)})`
          await query(`INSERT INTO kv VALUES ${row} ON CONFLICT (key) DO UPDATE SET value = excluded.value`, signal)
        },
        close() {},
      }
    },
  },
})
