// A client that makes one call after another. It does not wait for a slow call, and goes on with another node.
import type {NodeId} from '../../base/ids.ts'
import {within} from '../../base/io/node/within.ts'
import {oneOf} from '../../base/random.ts'
import type {Context} from './keys.ts'
import type {Operations} from './operations.ts'

const PATIENCE_MS = 100
/** Each call that is in flight needs a process of its own. */
const CALLS_PER_NODE_MAX = 6
/** The average, while they succeed. */
const CALLS_PER_VISIT = 20

export async function makeCalls(
  context: Context,
  operations: Operations,
  name: string,
  pauseMs: number,
): Promise<void> {
  const {brokers, pause, process, random, signal} = context
  const names = Array.from({length: CALLS_PER_NODE_MAX}, (_, n) => `${name}.${n + 1}`)
  const busy = new Set<string>()
  let failure: {error: unknown} | undefined

  async function succeeds(node: NodeId): Promise<boolean> {
    const free = names.find(one => !busy.has(`${one} ${node}`))
    if (free === undefined) return false
    busy.add(`${free} ${node}`)
    try {
      return (await operations.next(process(free, {node}))).result === 'ok'
    } catch (error) {
      failure ??= {error}
      return false
    } finally {
      busy.delete(`${free} ${node}`)
    }
  }

  for (let node = oneOf(random, brokers()); !signal.aborted; await pause(random.below(2 * pauseMs + 1))) {
    const isOk = await within(succeeds(node), PATIENCE_MS)
    if (failure) throw failure.error
    if (!isOk || random.below(CALLS_PER_VISIT) === 0 || !brokers().includes(node)) node = oneOf(random, brokers())
  }
}
