// The text of `verify ls`: the suites by purpose, each with what a user needs to choose it.
import type {Suite} from '../../run/suites.ts'

interface Purpose {
  heading: string
  /** By suite. A line has room for 60 characters. */
  suites: Readonly<Record<string, string>>
}

export const PURPOSES: readonly Purpose[] = [
  {
    heading: 'Crashes and replication (start with recovery)',
    suites: {
      recovery: 'kills nodes, one at a time and all together',
      restart: 'makes generated calls; a restart must change nothing',
      raft: 'forces elections; checks terms, votes and logs',
      replication: 'checks that an acknowledged write has reached a quorum',
      snapshots: 'crashes nodes while they take and receive snapshots',
      network: 'partitions the network, in one direction or both',
      chaos: 'injects random faults, one at a time',
    },
  },
  {
    heading: 'Disks and power loss (choose by your question)',
    suites: {
      'crash-points': 'Is there any file operation at which a crash does harm?',
      durability: 'Can my settings lose data, and which setting prevents it?',
      'power-loss': 'How much is lost if one node or all lose power? (quick)',
      storage: 'Does a node with a damaged or missing file serve wrong data?',
      wal: 'Is a torn or corrupt log repaired or refused?',
    },
  },
  {
    heading: 'Features, under crashes',
    suites: {
      metadata: 'creates and deletes objects; changes settings and members',
      compaction: 'compacts, purges and expires records',
      transactions: 'kills coordinators and leaders during transactions',
      conformance: "compares the responses to requests with Apache Kafka's",
      upgrade: 'rolls from --engine NAME@OLD --to NAME@NEW, with a crash',
    },
  },
  {
    heading: 'Only for the embedded broker',
    suites: {
      'cut-points': 'Does it start from a log that is truncated at any position?',
      scenarios: 'runs short labs, each with one fault at its worst moment',
    },
  },
]

const NAME_COLUMNS = 13

/** Lines of at most 80 columns. A purpose without any of these suites is left out. */
export function suiteList(suites: readonly Suite[]): string[] {
  const lines = PURPOSES.flatMap(purpose => {
    const rows = Object.entries(purpose.suites).flatMap(([name, text]) => {
      const suite = suites.find(one => one.name === name)
      return suite ? `  ${name.padEnd(NAME_COLUMNS)} ${suite.phase ?? ' '}  ${text}` : []
    })
    return rows.length > 0 ? [purpose.heading, ...rows] : []
  })
  const hasPhases = suites.some(suite => suite.phase !== undefined)
  return [...lines, '', `${hasPhases ? 'Numbers are for --phase. ' : ''}To let chronik choose: verify all --for 10m`]
}
