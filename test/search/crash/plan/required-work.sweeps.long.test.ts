import {describe, it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {neverPasses, PLANS} from './required-work.setup.ts'

describe.each(PLANS)('the plan of %s', (_, planner) => {
  it('never passes one on many more machines', () => neverPasses(planner, sized({long: 80, large: 1_000})))
})
