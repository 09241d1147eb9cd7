// Reads a scope through every node, until the replicas agree or their time is over.
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import {EQUAL_READS} from './check.ts'
import type {GeneratedClient} from './client.ts'

const FIRST_PAUSE_MS = 100
const PAUSE_MS_MAX = 2_000

export async function compareReplicas(context: WorkloadContext<GeneratedClient>, scope: string): Promise<void> {
  const timeout = timeoutClock.start(context.failoverTimeoutMs)
  let reads = 0
  for (let pauseMs = FIRST_PAUSE_MS; !context.signal.aborted; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    const nodes = context.brokers().filter(context.isUp)
    const isOver = ++reads >= EQUAL_READS && timeout.isOver
    // Before the cluster is healed, a replica may stay behind.
    const isLast = (isOver && context.isHealed()) || undefined
    const {value} = await context.process(scope).call('compare replicas', {scope, nodes, isLast})
    if (isOver || value?.differences.length === 0) return
    await context.pause(pauseMs)
  }
}
