// After a restart of Kafka, a topic has the settings of a deleted topic of the same name.
// chronik verify examples/findings/kafka-stale-retention.ts -e kafka@4.4.0
import {lab} from 'chronik/lab'

const Name = '{scope}-t1'
const topic = {Name, NumPartitions: 1, ReplicationFactor: -1}
const Configs = [{Name: 'retention.ms', Value: '86400000'}]

export default lab(
  {
    name: 'kafka-stale-retention',
    proves: 'A topic that was deleted and created again keeps its own settings across a restart.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['stop'],
      steps: [
        {call: 'CreateTopics', args: {Topics: [{...topic, Configs}]}, round: 0},
        {call: 'DeleteTopics', args: {Topics: [{Name}], TopicNames: [Name]}, round: 0},
        {call: 'CreateTopics', args: {Topics: [topic]}, round: 0},
      ],
    }),
)
