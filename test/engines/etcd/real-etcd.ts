// A single etcd member, without a cluster of chronik.
import {setTimeout as delay} from 'node:timers/promises'
import {execa} from 'execa'
import {call} from '../../../src/engines/etcd/http.ts'
import {SEGMENT_BYTES_VARIABLE} from '../../../src/engines/etcd/program.ts'
import {freePorts} from '../../../src/supervisor/files/ports.ts'

type Send = (method: string, body: object) => Promise<unknown>

const base64 = (text: string) => Buffer.from(text).toString('base64')

/** Starts etcd, runs `use` once it serves requests, and stops it. */
export async function runEtcd(
  program: string,
  dir: string,
  use?: (send: Send) => Promise<void>,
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
  const send: Send = (method, body) => call(at, method, body, AbortSignal.timeout(20_000))
  let hasStarted = false
  try {
    while (!hasStarted && etcd.exitCode === null && etcd.signalCode === null)
      hasStarted = await send('maintenance/status', {}).then(Boolean, () => delay(50, false))
    if (hasStarted) await use?.(send)
  } finally {
    etcd.kill()
  }
  return {hasStarted, log: (await etcd).stderr}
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
