// After raft-wal 0.4.0 has truncated its tail and has been reopened, the entries before the truncation cannot be read.
// That needs no crash.
// node examples/programs/run.mjs raft-wal-truncation
import {lab} from 'chronik/lab'

export default lab(
  {name: 'raft-wal-truncation', proves: 'The log can be read after a truncation.', command: {adapter: './program'}},
  ({crashStates, step}) => step('truncations and reopenings', () => crashStates.check({script: 'main'})),
)
