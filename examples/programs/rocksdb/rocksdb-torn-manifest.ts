// A power loss tears the last record of RocksDB's manifest, and keeps the file's length. The store does not open with
// the default options.
// node examples/programs/run.mjs rocksdb-torn-manifest
import {lab} from 'chronik/lab'

export default lab(
  {name: 'rocksdb-torn-manifest', proves: 'The store opens after a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss during a write to the manifest', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'MANIFEST-*',
        fault: 'power-loss',
      }),
    ),
)
