import {afterAll, expect, it} from 'vitest'
import {verifyFlags} from '../../../src/cli/verify/flags.ts'
import {Home} from '../../helpers/chronik.ts'
import {commandsIn, problemOf} from '../../helpers/documented-commands.ts'

const home = new Home()
afterAll(() => home.remove())

const help = async (...words: string[]): Promise<string> => (await home.ok(...words)).stdout

it('verify -h fits 80x24 with the prompt, names only what exists, and leads to the full help', async () => {
  const text = await help('verify', '-h')
  const lines = text.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(23)
  expect(lines.filter(line => line.length > 80)).toEqual([])
  expect(lines.at(-1)).toContain('chronik verify --help')

  const flags = [...text.matchAll(/^ +(?:(-\w), )?(--[a-z-]+)/gm)].flatMap(([, ...names]) => names.filter(Boolean))
  const examples = [...text.matchAll(/^ {2}(chronik .*?) {2}/gm)].map(([, command]) => command)
  expect([flags.length > 10, examples.length]).toEqual([true, 3])
  const commands = [...flags.map(flag => `chronik verify all ${flag}`), ...examples]
  const problems = commands.flatMap(command => commandsIn(`\`${command}\``).map(problemOf))
  expect(problems).toEqual(commands.map(() => undefined))
})

it('verify --help and help verify have every flag', async () => {
  const [text, same] = await Promise.all([help('verify', '--help'), help('help', 'verify')])
  expect(same).toBe(text)
  const listed = [...text.matchAll(/^ +(?:-\w, )?--([a-z-]+)/gm)].map(([, name]) => name)
  expect(listed).toEqual(expect.arrayContaining(Object.keys(verifyFlags)))
})
