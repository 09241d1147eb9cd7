import {it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {compare} from './verdict-bound.setup.ts'

it('does so for many more', () => compare(sized({long: 600, large: 20_000})))
