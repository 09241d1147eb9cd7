// CHRONIK_REWRITE=1 records the answers of the installed Compose again.
import {writeFileSync} from 'node:fs'
import {isDeepStrictEqual} from 'node:util'
import fc from 'fast-check'
import {expect, it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {RECORDING, recorded} from './agreement.setup.ts'
import {type Answer, chronikAnswer, composeAnswer, findCompose, withFiles} from './comparison.ts'
import {EXAMPLES} from './examples.ts'
import {randomProject} from './random-project.ts'

const SLOW = {timeout: 900_000}
const WITHOUT_COMPOSE = 'needs docker-compose or docker compose on PATH'
const RANDOM_PROJECTS = sized({long: 50, large: 300})

it("Compose's recorded answers are those of the installed Compose", SLOW, async ({skip}) => {
  const compose = (await findCompose()) ?? skip(WITHOUT_COMPOSE)
  const answers: Record<string, Answer> = {}
  for (const [name, example] of Object.entries(EXAMPLES))
    answers[name] = (await withFiles(example, path => composeAnswer(compose, path, example.env))).answer
  const lines = Object.entries(answers).map(entry => `${JSON.stringify(entry)}\n`)
  if (process.env.CHRONIK_REWRITE) writeFileSync(RECORDING, lines.join(''))
  expect(answers).toEqual(recorded())
})

it('agrees with Compose on random projects', SLOW, async ({skip}) => {
  const compose = (await findCompose()) ?? skip(WITHOUT_COMPOSE)
  const agrees = fc.asyncProperty(randomProject, example =>
    withFiles(example, async path => {
      const own = chronikAnswer(path, example.env)
      // Where releases of Compose disagree on a broker's setting, chronik refuses the file.
      fc.pre(isDeepStrictEqual(own, chronikAnswer(path, example.env, 'kept')))
      const {answer, stderr} = await composeAnswer(compose, path, example.env)
      expect(own, stderr).toEqual(answer)
    }),
  )
  await fc.assert(agrees, {numRuns: RANDOM_PROJECTS, seed: 1})
})
