import {it} from 'vitest'
import {ENGINES, expectFullRecovery} from './every-engine.setup.ts'

it.for(ENGINES.filter(({engine}) => engine === 'kafka'))(
  'verify recovery on $name checks the logs, hits an election, and compares each recovery exactly',
  expectFullRecovery,
)
