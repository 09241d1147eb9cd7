import {it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {compare} from './bound.setup.ts'

it('meets those conditions in longer traces', () => compare(5, sized({long: 200, large: 1_500})))
