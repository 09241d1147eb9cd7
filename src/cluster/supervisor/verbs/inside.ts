import type {Verb} from './verb.ts'

/** Skews the wall clock of running nodes. */
export const clock: Verb<'clock'> = {
  run: async (action, cluster, {by}) => cluster.inside.begin(await cluster.chosen(action.who), action, by),
}

/** Makes the disk of running nodes full, failing or slow. */
export const disk: Verb<'disk'> = {
  run: async (action, cluster, {by}) => cluster.inside.begin(await cluster.chosen(action.who), action, by),
}
