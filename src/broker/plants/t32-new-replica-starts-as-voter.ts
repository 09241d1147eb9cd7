import type {Plant} from './plant.ts'

/** The new replicas can then elect a leader among themselves, whose log is empty. */
export const t32: Plant = {
  id: 'T32',
  name: 'new-replica-starts-as-voter',
  change: 'a replica added by a reassignment starts with the target replicas as its voters',
  caughtBy: 'same-members',
  scenarios: ['placements'],
  parts: {
    metadata: {
      apply: (image, command) => {
        const applied = image.apply(command)
        if (command.do === 'reassign' && applied.done && applied.topic) applied.topic.born = undefined
        return applied
      },
    },
  },
}
