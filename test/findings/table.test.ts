// The table of findings agrees with the examples and the test files. The long tier runs its commands.
import {readdirSync, readFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {expect, it} from 'vitest'
import {PROGRAM_RUNNER} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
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

it('each lab of examples/programs has a row, and gives its command', () => {
  const labs = readdirSync(join(projectRoot, 'examples/programs'), {recursive: true, encoding: 'utf8'}).filter(
    file => file.endsWith('.ts') && basename(file) !== 'engine.ts',
  )
  const ids = FINDINGS.filter(({programLab}) => programLab).map(({id}) => id)
  expect(labs.map(file => basename(file, '.ts')).sort()).toEqual(ids.sort())
  for (const file of labs)
    expect(read(`examples/programs/${file}`)).toContain(`// node ${PROGRAM_RUNNER} ${basename(file, '.ts')}\n`)
})

it('each group of findings has a test file', () => {
  const files = readdirSync(import.meta.dirname).filter(name => name.endsWith('.long.test.ts'))
  for (const group of new Set(FINDINGS.map(groupOf)))
    expect(read(`test/findings/${files.find(name => name.startsWith(`${group}.`))}`)).toMatch(
      new RegExp(`^test\\w+\\('${group}'`, 'm'),
    )
})

it('a control has a command only where a test runs it', () => {
  const unused = FINDINGS.filter(({reproduction, control}) => control?.command && !reproduction)
  expect(unused.map(({id}) => id)).toEqual([])
})
