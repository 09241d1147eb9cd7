import {scenarioNamed} from '../../../src/broker/sim/aimed-scenarios.ts'
import {generate} from '../../../src/broker/sim/generate.ts'
import type {Schedule} from '../../../src/broker/sim/schedule.ts'

/** Six nodes with topics of one, three and five replicas, of which some die while all topics are written to. */
export function sixNodes(): Schedule {
  const schedule = generate({seed: 6, nodes: 6, scenario: scenarioNamed('elections'), forMs: 5_000})
  const topics = [
    {topic: 'orders', partitions: 2, replicationFactor: 3},
    {topic: 'few', partitions: 1, replicationFactor: 1},
    {topic: 'many', partitions: 1, replicationFactor: 5},
  ]
  return {...schedule, topics}
}
