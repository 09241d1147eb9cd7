// CHRONIK_REWRITE=1 records the answers of the installed Compose again.
import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {isDeepStrictEqual} from 'node:util'
import fc from 'fast-check'
import {expect, it} from 'vitest'
import {sized} from '../../../helpers/sized.ts'
import {type Answer, chronikAnswer, composeAnswer, findCompose, withFiles} from './comparison.ts'
import {EXAMPLES} from './examples.ts'
import {randomProject} from './random-project.ts'

const RECORDING = new URL('../../../fixtures/deployments/compose-answers.jsonl', import.meta.url)
const LONG = {tags: 'long', timeout: 900_000}
const WITHOUT_COMPOSE = 'needs docker-compose or docker compose on PATH'
const RANDOM_PROJECTS = sized({long: 50, large: 300})

function recorded(): Record<string, Answer> {
  const lines = existsSync(RECORDING) ? readFileSync(RECORDING, 'utf8').trim().split('\n') : []
  return Object.fromEntries(lines.map(line => JSON.parse(line)))
}

it("Compose's recorded answers are those of the installed Compose", LONG, async ({skip}) => {
  const compose = (await findCompose()) ?? skip(WITHOUT_COMPOSE)
  const answers: Record<string, Answer> = {}
  for (const [name, example] of Object.entries(EXAMPLES))
    answers[name] = (await withFiles(example, path => composeAnswer(compose, path, example.env))).answer
  const lines = Object.entries(answers).map(entry => `${JSON.stringify(entry)}\n`)
  if (process.env.CHRONIK_REWRITE) writeFileSync(RECORDING, lines.join(''))
  expect(answers).toEqual(recorded())
})

it.each(Object.entries(EXAMPLES))('agrees with Compose: %s', async (name, example) => {
  expect(await withFiles(example, path => chronikAnswer(path, example.env))).toEqual(recorded()[name])
})

it('agrees with Compose on random projects', LONG, async ({skip}) => {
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
