import type {Plant} from './plant.ts'

/** They may belong to another history. Seen in openraft#753. */
export const s05: Plant = {
  id: 'S05',
  name: 'install-keeps-tail',
  change: 'installing a snapshot keeps the log entries after it',
  caughtBy: 'logs-match',
  caughtInSim: ['records-valid', 'log-without-holes', 'logs-match'],
  scenarios: ['snapshots'],
  parts: {wal: {installDropsTail: () => false}},
}
