// DuckDB ignores a torn record at the end of its WAL, but appends behind it. The next replay cannot get past that
// record, so the later transactions are lost, or the database does not open.
// node examples/programs/run.mjs duckdb-torn-wal
import {lab} from 'chronik/lab'

export default lab(
  {name: 'duckdb-torn-wal', proves: 'A write after a recovery survives a reopening.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill between the writes of one record', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'db.wal',
        during: 'writes',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 4},
      }),
    ),
)
