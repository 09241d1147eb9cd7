import {Config} from '@oclif/core'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {HELP_PAGES} from '../../src/cli/help/pages.ts'
import {commandHelp} from '../../src/cli/help/render.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {expectReal, ids, manifest, PAGES, whyNot} from './hints.ts'

describe('help', () => {
  const home = new Home()
  afterAll(() => home.remove(), 60_000)

  let config: Config
  beforeAll(async () => {
    config = await Config.load({root: projectRoot})
  })
  const helpOf = (id: string): string => commandHelp(config.findCommand(id, {must: true}), config.commands)

  const [which, some] = sized<[string, readonly string[]]>({
    ci: ['two commands', ['kill', 'cluster:up']],
    long: ['the commands', sampled(ids)],
  })
  it(`--help prints the help of ${which}`, async () => {
    for (const id of some)
      expect(await home.run([...id.split(':'), '--help']), id).toMatchObject({code: 0, stdout: helpOf(id), stderr: ''})
  })

  it.each([
    ['clster upp', 'cluster up'],
    ['verify recover', 'verify recovery'],
  ])('%s exits 2 and suggests %s', async (typed, meant) => {
    expect(await home.run(typed.split(' '))).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(meant),
    })
  })

  it.each(['dash', 'tour'])('%s exits 2 without a terminal', async command => {
    const done = await home.run([command])
    expect(done).toMatchObject({code: 2, stdout: ''})
    expectReal(done.stderr)
  })

  it('every command fits 80 columns, has an example, and all that it prints to type is real', () => {
    for (const id of ids) {
      const wide = helpOf(id)
        .split('\n')
        .filter(line => line.length > 80)
      expect(wide, id).toEqual([])
      if (!id.startsWith('autocomplete'))
        expect(manifest.commands[id].examples?.length ?? 0, `an example of ${id}`).toBeGreaterThan(0)
      for (const example of manifest.commands[id].examples ?? [])
        if (!id.startsWith('autocomplete'))
          expect(whyNot(example.replace(/^.*\| /, '')), `${id}: ${example}`).toBeUndefined()
    }
  })

  it('the first screen is 24 lines of 80 columns, and so is every page; nouns list what they have', async () => {
    const first = await home.ok()
    const lines = first.stdout.trimEnd().split('\n')
    expect(lines.length).toBeLessThanOrEqual(24)
    expect(lines.filter(line => line.length > 80)).toEqual([])
    expectReal(first.stdout)
    const [, more = 'missing'] = /^More:(.*?)\n\n/ms.exec(first.stdout) ?? []
    const known = new Set(['autocomplete', ...ids.flatMap(id => id.split(':'))])
    expect(more.match(/[a-z-]+/g)?.filter(word => !known.has(word))).toEqual([])
    for (const page of PAGES) {
      const stdout = HELP_PAGES[page]()
      expect(
        stdout.split('\n').filter(line => line.length > 80),
        page,
      ).toEqual([])
    }
    expect((await home.ok('help', 'files')).stdout).toMatch(/\S/)
    for (const noun of ['cluster', 'topic', 'report']) expectReal((await home.ok(noun)).stdout)
    expect((await home.ok('-V')).stdout).toBe((await home.ok('--version')).stdout)
    expect((await home.ok('-h')).stdout).toBe(first.stdout)
    expect((await home.ok('help')).stdout).toBe(first.stdout)
  })
})
