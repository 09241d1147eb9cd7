// `flush` of sled calls `sync_file_range`, which makes nothing durable. A power loss removes flushed writes.
// node examples/programs/run.mjs sled-flush
import {lab} from 'chronik/lab'

export default lab(
  {name: 'sled-flush', proves: 'A flushed write survives a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss after a flush', () =>
      crashStates.check({script: 'main', call: 'write', file: 'db', during: 'writes', fault: 'power-loss'}),
    ),
)
