import {expect, it} from 'vitest'
import {METADATA_GROUP, type NodeId} from '../../../src/base/ids.ts'
import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {type Drill, type DrillContext, TIMED_OUT_MS} from '../../../src/broker/sim/drills/drill.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import {runSchedule} from '../../../src/broker/sim/run.ts'
import {TOPIC} from '../../../src/protocol/kafka/config-resources.ts'
import {KafkaError} from '../../../src/protocol/kafka/errors.ts'
import {CALLS} from '../../../src/workloads/conformance/calls.ts'
import {batchOf, Log} from '../../../src/workloads/conformance/records.ts'
import {untilRecovered} from '../../../src/workloads/conformance/restart.ts'

const CHECK_MS = 100
const RETENTION_MS = 3_000

async function setRetention(on: DrillContext, at: NodeId, topic: string, ms: number): Promise<void> {
  const resources = [{resourceType: TOPIC, resourceName: topic, configs: [{name: 'retention.ms', value: `${ms}`}]}]
  const {responses} = await on.client.ask(CALLS.IncrementalAlterConfigs, {resources}, on.client.to(at), TIMED_OUT_MS)
  on.client.expectEqual('a change of the retention', responses[0].errorCode, 0)
}

it('sim: a partition leader that has missed a longer retention does not delete by the shorter one', async () => {
  const reads: Array<string | number> = []
  const drill: Drill = {
    name: 'retention on a node that is cut off',
    async play(on) {
      for (const {config} of on.cluster.machines) config.settings['log.retention.check.interval.ms'] = CHECK_MS
      await on.nodes.restartAll()
      await untilRecovered(on.client)
      const {leader, followers} = await on.roles(METADATA_GROUP)
      // The only replica of a partition goes on leading it without the other nodes.
      const [alone, other] = followers
      const topic = await on.create('alone', [alone], {timeoutMs: TIMED_OUT_MS})
      const log = new Log(on.client, topic, 0)
      const to = on.client.to(alone)
      await setRetention(on, alone, topic, RETENTION_MS)
      await log.write(batchOf([on.client.kafka.clock.wallMs()]), {to})

      for (const peer of [leader, other]) on.setLinksBetween([alone, peer], {dropPermille: 1_000})
      await setRetention(on, leader, topic, -1)
      await on.pause(RETENTION_MS + 5 * CHECK_MS)
      on.setLinksBetween(on.client.nodes)
      reads.push(await log.read(0, {to}))

      await setRetention(on, leader, topic, RETENTION_MS)
      await on.pause(RETENTION_MS)
      reads.push(await log.read(0, {to}))
    },
  }
  const schedule = generate({seed: 3, scenario: scenarioNamed('standard'), forMs: 600, nodes: 3})
  const {violations} = await runSchedule({schedule, testCases: [drill]})
  expect(violations).toEqual([])
  expect(reads).toEqual(['0', KafkaError.OFFSET_OUT_OF_RANGE])
})
