import {groupName, type NodeId} from '../../../base/ids.ts'
import {untilRecovered} from '../../../workloads/conformance/restart.ts'
import {type Drill, range, TIMED_OUT_MS} from './drill.ts'

const PARTITIONS = 128
/** An election takes four trips over such a link. */
const LINK_MS = 5

export const MANY_ELECTIONS: Drill = {
  name: 'after a restart, many partitions soon have leaders',
  async play(on) {
    const {leader: preferred, followers} = await on.roles()
    const nodes = [preferred, ...followers]
    const topic = await on.create('many', nodes, {partitions: PARTITIONS, timeoutMs: TIMED_OUT_MS})
    const ledBy = (node: NodeId): number[] =>
      range(0, PARTITIONS).filter(partition => on.find(node, groupName(topic, partition))?.leading)
    await on.nodes.restartAll()
    on.setLinksBetween(nodes, {delayMs: LINK_MS})
    const allLed = (): boolean => nodes.flatMap(ledBy).length === PARTITIONS
    await on.until(`each partition of ${topic} has a leader`, allLed, 2 * TIMED_OUT_MS)
    on.setLinksBetween(nodes)
    // The groups that have the first turns wait for their timeouts on all nodes alike.
    on.atMost('partitions that their first replica does not lead', followers.flatMap(ledBy).length, PARTITIONS / 2)
    await untilRecovered(on.client)
  },
}
