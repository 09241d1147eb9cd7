// The calls of runs with kills, pauses and partitions, as earlier releases recorded them. Without a mix, those gave
// each writer keys of its own, used a value in several keys, and read the keys of each writer separately at the end.
import {readFileSync} from 'node:fs'
import {gunzipSync} from 'node:zlib'
import {expect, it} from 'vitest'
import {watch} from '../../../src/workloads/watch/index.ts'
import type {WatchCall} from '../../../src/workloads/watch/keys.ts'
import {eventsOf} from '../../../src/workloads/watch/subscription.ts'
import {verdictOf} from '../calls/run-workload.ts'

it.each(['etcd', 'nats', 'etcd-mix'])('%s passes, and fails if no watcher receives its first deletion', name => {
  const file = new URL(`../../fixtures/watch/${name}.json.gz`, import.meta.url)
  const calls: WatchCall[] = JSON.parse(gunzipSync(readFileSync(file)).toString())
  expect(verdictOf(watch, {calls}).result).toBe('pass')

  const received = calls.filter(call => call.f === 'watch').map(eventsOf)
  const first = received.flat().find(({value}) => value === null)
  for (const events of received) {
    const at = events.findIndex(({key, revision}) => key === first?.key && revision === first.revision)
    if (at >= 0) events.splice(at, 1)
  }
  const {result, anomalies} = verdictOf(watch, {calls})
  expect([result, anomalies?.[0].kind]).toEqual(['fail', 'gap'])
})
