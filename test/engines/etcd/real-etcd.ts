// A single etcd member, without a cluster of chronik.
import {setTimeout as delay} from 'node:timers/promises'
import {execa} from 'execa'
import {freePorts} from '../../../src/cluster/supervisor/files/ports.ts'
import {call} from '../../../src/engines/etcd/http.ts'
import {SEGMENT_BYTES_VARIABLE} from '../../../src/engines/etcd/program.ts'

export type Send = (method: string, body: object) => Promise<unknown>

/** etcd tries again after this, and may succeed at once, but a member that needs that counts as not starting. */
const PUBLISH_TIMEOUT = 'failed to publish local member'

const base64 = (text: string) => Buffer.from(text).toString('base64')

/** Starts etcd, runs `use` once it serves requests, and kills it. */
export async function runEtcd(
  program: string,
  dir: string,
  use?: (send: Send, port: number) => Promise<void>,
): Promise<{hasStarted: boolean; log: string}> {
  const ports = await freePorts(2)
  const at = {host: '127.0.0.1', port: ports[0]}
  const [client, peer] = ports.map(port => `http://${at.host}:${port}`)
  const flags = [
    ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-peer-urls=${peer}`],
    ...[
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=infra=${peer}`,
      '--name=infra',
      `--data-dir=${dir}`,
    ],
    ...['--snapshot-count=14', '--max-wals=0', '--election-timeout=100', '--heartbeat-interval=10'],
  ]
  const etcd = execa(program, flags, {env: {[SEGMENT_BYTES_VARIABLE]: '8192'}, reject: false, timeout: 60_000})
  const send: Send = (method, body) => call(at, method, body, AbortSignal.timeout(hasStarted ? 10_000 : 1_000))
  let [hasStarted, isStuck] = [false, false]
  etcd.stderr.on('data', chunk => {
    isStuck ||= chunk.includes(PUBLISH_TIMEOUT)
  })
  try {
    while (!hasStarted && !isStuck && etcd.exitCode === null && etcd.signalCode === null)
      hasStarted = await send('maintenance/status', {}).then(Boolean, () => delay(50, false))
    if (hasStarted && !isStuck) await use?.(send, at.port)
  } finally {
    etcd.kill('SIGKILL')
  }
  const log = (await etcd).stderr
  return {hasStarted: hasStarted && !log.includes(PUBLISH_TIMEOUT), log}
}

/** Leaves several segments and snapshots. The last segment has a few entries, all after the last snapshot. */
export async function fill(send: Send): Promise<void> {
  const key = base64('a')
  await send('lease/grant', {ID: 255, TTL: 3_600})
  await send('kv/put', {key, value: '/wA=', lease: 255})
  await send('kv/txn', {
    compare: [{key, target: 'MOD', result: 'GREATER', mod_revision: 1}],
    success: [{request_put: {key, value: base64('b')}}],
    failure: [{request_delete_range: {key, range_end: base64('z')}}],
  })
  await send('kv/compaction', {revision: 2})
  await send('auth/user/add', {name: 'alice', password: 'fixture'})
  const put = (i: number, bytes: number) => send('kv/put', {key: base64(`k${i}`), value: base64('v'.repeat(bytes))})
  // A value of a segment's size ends that segment.
  for (let i = 1; i <= 27; i++) await put(i, i % 9 === 0 ? 8_192 : 10)
  for (let i = 28; i <= 31; i++) await put(i, 1_100)
}

/** One of several rounds that fill every bucket of the database, and give that of the keys several pages. */
export async function churn(send: Send, round: number): Promise<void> {
  const [lease, name] = [100 + round, `user${round}`]
  await send('lease/grant', {ID: lease, TTL: 360_000})
  await send('auth/role/add', {name})
  await send('auth/role/grant', {name, perm: {permType: 'READ', key: base64('/app/'), range_end: base64('/app0')}})
  await send('auth/user/add', {name, options: {no_password: true}})
  await send('auth/user/grant', {user: name, role: name})
  for (let i = 1; i <= 40; i++) {
    const key = base64(`/app/${(i * 7 + round * 13) % 70}`)
    const put = {key, value: base64(`${round}.${i} `.repeat(i === 17 ? 1_000 : i)), lease: i % 9 === 0 ? lease : 0}
    if (i % 11 === 0) await send('kv/deleterange', {key})
    else if (i % 5 > 0) await send('kv/put', put)
    else await send('kv/txn', {compare: [{key, target: 'VERSION', version: 0}], success: [{request_put: put}]})
  }
  if (round === 2) await send('kv/compaction', {revision: 30, physical: true})
  // This commits the database's open transaction.
  await send('maintenance/hash', {})
}

/** What clients can read. It needs a leader. */
export async function contents(send: Send): Promise<string> {
  const all = [
    await send('kv/range', {key: 'AA==', range_end: 'AA=='}),
    await send('auth/user/list', {}),
    await send('auth/role/list', {}),
  ]
  return JSON.stringify(all, (name, value) => (name === 'header' ? undefined : value))
}
