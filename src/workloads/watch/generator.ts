// Beside the writers run a watcher for each node, one for the mirror, a series of watchers that begin in the past, a
// reader and an operator.

import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {oneOf} from '../../base/random.ts'
import {mirrorOf} from './bucket.ts'
import type {WatchRequest} from './client.ts'
import {type Context, LANES, lanePrefix} from './keys.ts'
import {WATCH_EVERY_MS, watchNode} from './node-watcher.ts'
import {nextRequest} from './subscription.ts'
import {LaneWriter, type Recent} from './writer.ts'

const READ_EVERY_MS = 150
/** These begin short, for a run of a few seconds, and double. Then most faults end before the next compaction. */
const LATE_WATCHER_MS = {first: 1_000, max: 4_000}
const MAINTENANCE_MS = {first: 500, max: 16_000}

export async function generate(context: Context): Promise<void> {
  const recent: Recent[] = []
  const prefixes = [`${context.prefix}.`, lanePrefix(context.prefix)]
  await Promise.all([
    ...LANES.map(lane => new LaneWriter(context, lane, recent).run()),
    ...context.brokers().map((node, at) => watchNode(context, recent, node, prefixes[at % prefixes.length])),
    watchMirror(context),
    joinLate(context, recent),
    read(context, recent),
    maintain(context, recent),
  ])
}

async function watchMirror(context: Context): Promise<void> {
  const {prefix: bucket, pause, process, signal} = context
  const mirror = mirrorOf(context)
  if (mirror === undefined) return
  let request: WatchRequest = {bucket, mirror, watcher: 'mirror-watcher', prefix: `${bucket}.`, after: 0}
  const client = process(request.watcher)
  for (; !signal.aborted; await pause(WATCH_EVERY_MS)) request = nextRequest(await client.call('watch', request))
}

async function joinLate(context: Context, recent: readonly Recent[]): Promise<void> {
  const {prefix: bucket, pause, process, random, signal} = context
  const client = process('late-watcher')
  for (let [number, ms] = [0, LATE_WATCHER_MS.first]; !signal.aborted; ms = Math.min(2 * ms, LATE_WATCHER_MS.max)) {
    const prefix = lanePrefix(bucket, oneOf(random, LANES))
    const after = recent.length > 0 ? oneOf(random, recent).revision : 0
    let request: WatchRequest = {bucket, watcher: `late-watcher-${number++}`, prefix, after}
    for (const timeout = timeoutClock.start(ms); !signal.aborted && !timeout.isOver; await pause(WATCH_EVERY_MS))
      request = nextRequest(await client.call('watch', request))
  }
}

/** Reads a group through each node in turn: the one that was written last, or one as of an earlier write. */
async function read(context: Context, recent: readonly Recent[]): Promise<void> {
  const {prefix: bucket, pause, process, random, signal} = context
  for (let turn = 0; !signal.aborted; await pause(READ_EVERY_MS)) {
    if (recent.length === 0) continue
    const earlier = random.below(2) === 0 ? oneOf(random, recent) : undefined
    const request = {bucket, prefix: (earlier ?? recent[recent.length - 1]).group, at: earlier?.revision}
    const nodes = context.brokers()
    if ((await process('reader', {node: nodes[turn++ % nodes.length]}).call('read', request)).unsupported) return
  }
}

async function maintain(context: Context, recent: readonly Recent[]): Promise<void> {
  const {prefix: bucket, pause, process, random, signal} = context
  for (let [turn, ms] = [0, MAINTENANCE_MS.first]; ; ms = Math.min(2 * ms, MAINTENANCE_MS.max)) {
    await pause(ms)
    if (signal.aborted) return
    if (recent.length === 0) continue
    const nodes = context.brokers()
    const operator = process('operator', {node: nodes[turn++ % nodes.length]})
    const compacted = await operator.call('compact', {bucket, revision: oneOf(random, recent).revision})
    const defragmented = await operator.call('defragment', {bucket})
    if (compacted.unsupported && defragmented.unsupported) return
  }
}
