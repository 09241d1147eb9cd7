import {expect, it} from 'vitest'
import {recorded} from './agreement.setup.ts'
import {chronikAnswer, withFiles} from './comparison.ts'
import {EXAMPLES} from './examples.ts'

it.each(Object.entries(EXAMPLES))('agrees with Compose: %s', async (name, example) => {
  expect(await withFiles(example, path => chronikAnswer(path, example.env))).toEqual(recorded()[name])
})
