import {execFileSync} from 'node:child_process'
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {cutOut, type Remedy, sh, stepsOf, Variable} from '../../src/engines/remedies.ts'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

type Damage = {kind: string; log?: string}
const remedy = (id: string, kinds: string, replaces?: 'node' | 'log'): Remedy<Damage, {dir: string}> => ({
  id,
  replaces,
  applies: ({kind}) => kinds.includes(kind),
  text: id,
  commands: () => ({stopped: [id]}),
  loses: 'nothing',
})

it('prints no command where a remedy has not been carried out', () => {
  const [step] = stepsOf([{...remedy('cut', 's'), commands: () => undefined}], [{kind: 's'}], {dir: home.dir})
  expect([step.remedies, step.commands]).toEqual([['cut'], undefined])
})

const REMEDIES = [
  remedy('index', 'i'),
  remedy('replica', 's', 'log'),
  remedy('cut', 's'),
  remedy('backup', 'sx', 'node'),
]

describe('the steps', () => {
  it.each<[string, Damage[], string[]]>([
    ['no damage', [], []],
    ['one file', [{kind: 's', log: 'a'}], ['replica', 'cut', 'backup']],
    [
      'two logs',
      [
        {kind: 'i', log: 'a'},
        {kind: 's', log: 'b'},
      ],
      ['index,replica', 'index,cut', 'backup'],
    ],
    [
      'one log',
      [
        {kind: 'i', log: 'a'},
        {kind: 's', log: 'a'},
      ],
      ['replica', 'index,cut', 'backup'],
    ],
    ['damage that only a backup repairs', [{kind: 'i'}, {kind: 'x'}], ['backup']],
  ])('each deal with all damage: %s', (_, damages, ids) => {
    expect(stepsOf(REMEDIES, damages, {dir: '/data'}).map(({remedies}) => `${remedies}`)).toEqual(ids)
  })

  it('begin with a copy under a new name, and end if that fails', () => {
    const dir = join(home.dir, 'data')
    mkdirSync(`${dir}.copy`)
    const [{commands}] = stepsOf(REMEDIES, [{kind: 'i'}], {dir})
    expect(commands).toEqual([`cp -a ${dir} ${dir}.copy2 &&`, 'index'])
  })

  it.each(['\n', '\t', '\x1b', '\u202e'])('are words if a path has the character %j', character => {
    expect(stepsOf(REMEDIES, [{kind: 'i'}], {dir: `/a${character}b`})).toMatchObject([{commands: undefined}])
  })
})

describe('a command', () => {
  const run = (script: string): string => execFileSync('sh', ['-c', script], {encoding: 'utf8', stdio: 'pipe'})

  it.each(["it's", '$G', 'a b', '~', '*', '`id`', 'a;b'])('passes %s on as it is', word => {
    expect(run(sh`printf %s ${word}`)).toBe(word)
  })

  it('fails if its variable is not set', () => {
    expect(() => run(sh`echo ${new Variable('CHRONIK_UNSET')}`)).toThrow(/CHRONIK_UNSET/)
  })

  it('cuts several ranges out of a file', () => {
    const dir = join(home.dir, 'cut')
    mkdirSync(dir)
    writeFileSync(join(dir, 'log'), '0123456789')
    const ranges = [0, 4, 8].map(at => ({at, bytes: 2}))
    const cut: Remedy<Damage, {dir: string}> = {
      ...remedy('cut', 's'),
      commands: (_, node, copy) => ({stopped: cutOut(join(dir, 'log'), ranges, node, copy)}),
    }
    run(stepsOf([cut], [{kind: 's'}], {dir})[0].commands!.join('\n'))
    expect([dir, `${dir}.copy`].map(one => readFileSync(join(one, 'log'), 'utf8'))).toEqual(['2367', '0123456789'])
  })
})
