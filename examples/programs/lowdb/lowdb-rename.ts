// lowdb renames its new file into place without an fsync. After a power loss, the file cannot be parsed.
// node examples/programs/run.mjs lowdb-rename
import {lab} from 'chronik/lab'

export default lab(
  {name: 'lowdb-rename', proves: 'The database opens after a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss after the rename', () =>
      crashStates.check({
        script: 'main',
        call: 'rename',
        file: 'db.json',
        during: 'writes',
        fault: 'power-loss',
        finding: {harm: 'exit', variant: 'data'},
      }),
    ),
)
