import type {Plant} from './plant.ts'

/** All nodes agree on the wrong topic, so only the client that got the acknowledgement can detect it. */
export const t31: Plant = {
  id: 'T31',
  name: 'added-partitions-forgotten',
  change: 'partitions added during a reassignment are acknowledged but not created',
  caughtBy: 'same-topics',
  scenarios: ['placements'],
  parts: {
    metadata: {
      apply: (image, command) => {
        const topic = command.do === 'add-partitions' ? image.topics.get(command.topic) : undefined
        return topic?.moving ? {done: true, topic} : image.apply(command)
      },
    },
  },
}
