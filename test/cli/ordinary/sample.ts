import type {Use} from './uses.ts'

const USUAL = {nodes: 3, cluster: 'scratch', replication: 3, power: 'stays on', engine: 'embedded'} as const

/** Other tests pass these on a cluster, or take too long to do so here. */
export const SUITES_LEFT_OUT = ['recovery', 'power-loss', 'durability', 'conformance', 'crash-points', 'restart']

/** Few uses that have every other suite, and every value of the other properties. */
export const SAMPLE: readonly Use[] = [
  {...USUAL, what: 'commands', nodes: 9, cluster: 'new', replication: 1},
  {...USUAL, what: 'commands', cluster: 'new', engine: 'kafka'},
  {...USUAL, what: 'raft', nodes: 5, cluster: 'new', replication: 5},
  {...USUAL, what: 'replication', cluster: 'two million records'},
  {...USUAL, what: 'metadata', nodes: 4, cluster: 'kept from 0e96de8'},
  {...USUAL, what: 'chaos', cluster: 'new', power: 'can be cut'},
  {...USUAL, what: 'snapshots'},
  {...USUAL, what: 'network'},
  {...USUAL, what: 'storage'},
  {...USUAL, what: 'wal'},
  {...USUAL, what: 'compaction'},
  {...USUAL, what: 'transactions'},
  {...USUAL, what: 'cut-points'},
]
