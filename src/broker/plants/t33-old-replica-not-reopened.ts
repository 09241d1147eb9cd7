import type {Plant} from './plant.ts'

/** A reassignment needs the votes and records of the old replicas, so it may never finish. */
export const t33: Plant = {
  id: 'T33',
  name: 'old-replica-not-reopened',
  change: 'the metadata omits replicas that a reassignment is removing, so a restarted node does not open them',
  caughtBy: 'leader-elected',
  scenarios: ['placements'],
  parts: {
    metadata: {
      apply: (image, command) => {
        const applied = image.apply(command)
        if (command.do === 'reassign' && applied.done && applied.topic) applied.topic.former = undefined
        return applied
      },
    },
  },
}
