// The table of findings agrees with the examples and the test files. The long tier runs its commands.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {FINDINGS} from '../../scripts/findings/index.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {groupOf} from './groups.ts'

const read = (file: string): string => readFileSync(join(projectRoot, file), 'utf8')

it('each example gives the command of its row, and each row has the example that it names', () => {
  const ofExamples = readdirSync(join(projectRoot, 'examples/findings')).map(
    file => /^\/\/ chronik (.*)$/m.exec(read(`examples/findings/${file}`))?.[1],
  )
  const ofRows = FINDINGS.flatMap(({reproduction}) => reproduction?.command ?? []).filter(command =>
    command.includes('examples/findings/'),
  )
  expect(ofExamples.sort()).toEqual(ofRows.sort())
})

it('each group of findings has a test file', () => {
  for (const group of new Set(FINDINGS.map(groupOf)))
    expect(read(`test/findings/${group}.test.ts`)).toContain(`testFindings('${group}'`)
})

it('a control has a command only where a test runs it', () => {
  const unused = FINDINGS.filter(({reproduction, control}) => control?.command && !reproduction)
  expect(unused.map(({id}) => id)).toEqual([])
})
