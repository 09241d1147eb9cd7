// TinyDB overwrites its only file, and truncates it afterwards. A kill in between leaves the end of the old contents
// behind the new ones, so the file cannot be parsed.
// node examples/programs/run.mjs tinydb-overwrite
import {lab} from 'chronik/lab'

export default lab(
  {name: 'tinydb-overwrite', proves: 'The database can be read after a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill before the file is truncated', () =>
      crashStates.check({script: 'main', call: 'write', file: 'db.json', during: 'writes', fault: 'kill'}),
    ),
)
