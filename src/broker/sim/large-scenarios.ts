// Scenarios for large clusters. They are expensive to simulate, so they are short and few seeds use them.
import {
  addNode,
  crashAs,
  cut,
  isolate,
  kill,
  pause,
  powerLoss,
  powerLossAll,
  removeNode,
  replaceNode,
  restartAll,
  stop,
} from './fault-makers.ts'
import type {Scenario} from './scenarios.ts'

export const LARGE: readonly Scenario[] = [
  {
    name: 'many-partitions',
    about: 'hundreds of partitions, which take turns to elect their leaders after all nodes were restarted or one died',
    everyMs: 900,
    forMs: 3_000,
    nodes: [3, 3, 5],
    partitions: [100, 300],
    faults: [
      [3, restartAll],
      [2, powerLossAll],
      [2, kill],
      [1, stop],
      [1, isolate],
    ],
  },
  {
    name: 'observers',
    about: 'more than nine nodes, of which five vote on the metadata; nodes die, are cut off, come and go',
    everyMs: 600,
    forMs: 5_000,
    nodes: [10, 12],
    partitions: [2, 8],
    spares: 1,
    snapshotEntries: 6,
    faults: [
      [3, kill],
      [2, crashAs],
      [2, isolate],
      [2, cut],
      [1, pause],
      [1, powerLoss],
      [1, restartAll],
      [1, addNode],
      [1, removeNode],
      [1, replaceNode],
    ],
  },
]
