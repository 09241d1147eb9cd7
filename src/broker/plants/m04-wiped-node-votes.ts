import type {Plant} from './plant.ts'

/** Seen in nats#7545 and in simulations of KRaft. */
export const m04: Plant = {
  id: 'M04',
  name: 'wiped-node-votes',
  change: 'peers ignore the directory id, so a node with a wiped disk votes again',
  caughtBy: 'no-lost-write',
  caughtInSim: ['leader-has-committed', 'no-lost-write'],
  scenarios: ['lost-disk'],
  parts: {metadata: {mayRegister: () => true}},
}
