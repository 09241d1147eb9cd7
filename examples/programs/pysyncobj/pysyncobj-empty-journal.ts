// PySyncObj is killed just after it has created its journal. Every later start fails, because an empty file cannot be
// mapped.
// node examples/programs/run.mjs pysyncobj-empty-journal
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'pysyncobj-empty-journal',
    proves: 'A node starts after a kill in its first start.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('kill after the journal is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: 'journal',
        during: 'first start',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
