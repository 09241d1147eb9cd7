import {it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {compare} from './verdict-bound.setup.ts'

it('fails every program that some error, crash or second crash makes fail', () =>
  compare(sized({long: 200, large: 20_000})))
