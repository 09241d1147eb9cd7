// A compaction of surrealkv deletes its inputs without an fsync of the new table. After a power loss, the store does
// not open.
// node examples/programs/run.mjs surrealkv-compaction
import {lab} from 'chronik/lab'

export default lab(
  {name: 'surrealkv-compaction', proves: 'The store opens after a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss after a compaction', () =>
      crashStates.check({
        script: 'many writes',
        call: 'unlink',
        file: 'sstables/*.sst',
        fault: 'power-loss',
        finding: {harm: 'exit', lost: 'write sstables/*.sst', variant: 'everything'},
      }),
    ),
)
