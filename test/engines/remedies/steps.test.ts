// The mechanism that all remedies share, with made-up ones.
import {appendFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {Loss} from '../../../src/engines/api.ts'
import {
  type Commands,
  cutOut,
  emptyDirectory,
  removeFile,
  sh,
  Variable,
} from '../../../src/engines/remedies/commands.ts'
import {stated} from '../../../src/engines/remedies/loss.ts'
import {START_LINE, unfinishedSteps} from '../../../src/engines/remedies/script.ts'
import {stepsOf} from '../../../src/engines/remedies/steps.ts'
import {contentsOf} from './files.ts'
import {type Damage, dir, file, remedy, scriptWith, stepWith, stubs, work} from './steps.setup.ts'

describe('the steps', () => {
  const REMEDIES = [
    remedy('index', 'i'),
    remedy('replica', 's', 'log'),
    remedy('cut', 's'),
    remedy('backup', 'sx', 'node'),
  ]

  it.each<[string, Array<Omit<Damage, 'file'>>, string[]]>([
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
    const steps = stepsOf(
      REMEDIES,
      damages.map(damage => ({...damage, file})),
      {dir},
    )
    expect(steps.map(({remedies}) => `${remedies}`)).toEqual(ids)
  })

  it('have no command where the remedy has none', () => {
    expect(stepWith(undefined)).toMatchObject({remedies: ['only'], commands: undefined})
  })

  it('have no command for a file that the copy would not have', () => {
    const beside = join(work, 'flags')
    expect(stepWith({stopped: [removeFile(beside)]}, beside).commands).toBeUndefined()
  })

  it.each(['\n', '\t', '\x1b', '\u202e'])('have no command if a path has the character %j', character => {
    expect(stepWith({stopped: [removeFile(join(dir, `a${character}b`))]}).commands).toBeUndefined()
  })

  it('name the copy of an earlier attempt', () => {
    expect(stepWith({}).text).not.toContain(`${dir}.copy`)
    mkdirSync(`${dir}.copy`)
    expect(stepWith({}).text).toContain(`${dir}.copy`)
  })

  it.each(['absent', '.', '..'])('only ask for readable files if a link leads to %s', target => {
    symlinkSync(target, join(dir, 'link'))
    expect(stepWith({})).toMatchObject({remedies: ['make-readable'], losses: []})
  })
})

describe('a script', () => {
  const inTwoParts = (): Commands => ({stopped: [removeFile(file)], started: [sh`tool ${new Variable('VALUE')}`]})

  it.each(["it's", '$G', 'a b', '~', '*', '`id`', 'a;b'])('passes %s on as it is', word => {
    expect(stubs.run(sh`printf %s ${word}`.text).stdout).toBe(word)
  })

  it('cuts several ranges out of a file', () => {
    const ranges = [4, 0, 8].map(at => ({at, bytes: 2}))
    expect(stubs.run(scriptWith({stopped: cutOut(file, ranges, dir)})).code).toBe(0)
    expect([dir, `${dir}.copy`].map(one => readFileSync(join(one, 'log'), 'utf8'))).toEqual(['2367', '0123456789'])
  })

  it('empties a directory that is a link, and keeps the link', () => {
    mkdirSync(join(work, 'disk/lost+found'), {recursive: true})
    writeFileSync(join(work, 'disk/.hidden'), '')
    symlinkSync('../disk', join(dir, 'wal'))
    expect(stubs.run(scriptWith({stopped: [emptyDirectory(join(dir, 'wal'))]})).code).toBe(0)
    expect(Object.keys(contentsOf(join(dir, 'wal')))).toEqual(['lost+found'])
  })

  it('copies to an unused name by default', () => {
    symlinkSync('absent', `${dir}.copy`)
    expect(stubs.run(scriptWith({})).code).toBe(0)
    expect(contentsOf(`${dir}.copy2`)).toEqual(contentsOf(dir))
  })

  it('refuses a place for the copy that a link leads to', () => {
    mkdirSync(join(work, 'disk'))
    symlinkSync('../disk', join(dir, 'wal'))
    expect(stubs.run(scriptWith({}), {env: {COPY: join(work, 'disk/copy')}}).code).toBe(1)
    expect(contentsOf(join(work, 'disk'))).toEqual({})
  })

  it('runs its second part in another shell, and only once', () => {
    const [first, second] = scriptWith(inTwoParts()).split(START_LINE)
    const codes = [second, first, second, second].map(part => stubs.run(part, {env: {VALUE: 'x'}}).code)
    expect([codes, stubs.takeCalls()]).toEqual([[1, 0, 0, 1], ['tool x']])
  })

  it("does not run its second part after another step's first", () => {
    const [, second] = scriptWith(inTwoParts()).split(START_LINE)
    const [other] = scriptWith({started: [sh`tool other`]}).split(START_LINE)
    expect([other, second].map(part => stubs.run(part, {env: {VALUE: 'x'}}).code)).toEqual([0, 1])
  })

  describe('that has stopped halfway', () => {
    const inHalves = (): string => {
      const [truncate, append] = cutOut(file, [{at: 4, bytes: 2}], dir)
      return scriptWith({stopped: [truncate, sh`tool`, append]})
    }

    it.each(['exit 1', 'kill -INT $PPID', 'kill -HUP $PPID'])('by `%s` is finished by a repetition', failure => {
      const script = inHalves()
      stubs.add('tool', failure)
      expect([stubs.run(script).code, unfinishedSteps(dir).length]).toEqual([1, 1])
      stubs.add('tool')
      expect([stubs.run(script).code, unfinishedSteps(dir), readFileSync(file, 'utf8')]).toEqual([0, [], '01236789'])
    })

    it('keeps what a broker has written since', () => {
      const script = inHalves()
      stubs.add('tool', 'exit 1')
      stubs.run(script)
      appendFileSync(file, 'new')
      stubs.add('tool')
      expect([stubs.run(script).code, readFileSync(file, 'utf8')]).toEqual([1, '0123new'])
    })

    it('by SIGKILL goes on only once the operator has confirmed that no broker has run', () => {
      const script = inHalves()
      stubs.add('tool', 'kill -KILL $PPID')
      stubs.run(script)
      stubs.add('tool')
      expect(stubs.run(script).code).toBe(1)
      appendFileSync(unfinishedSteps(dir)[0], 'continue\n')
      expect([stubs.run(script).code, readFileSync(file, 'utf8')]).toEqual([0, '01236789'])
    })
  })

  describe.each([['sh'], ['sh', '-i'], ['bash'], ['bash', '--norc', '-i']].map(shell => ({shell})))('in $shell', ({
    shell,
  }) => {
    /** The shell must still be open afterwards, and without the script's variables. */
    function paste(script: string, env: Record<string, string> = {}): string {
      return stubs.run(`${script}echo "exit $? \${copy-}"\n`, {shell, env}).stdout.trim()
    }

    it('runs to its end, despite aliases that would ask', () => {
      expect(paste(`alias rm='rm -i' cp='cp -i'\n${scriptWith(inTwoParts())}`, {VALUE: 'x'})).toBe('exit 0')
      expect([existsSync(file), stubs.takeCalls()]).toEqual([false, ['tool x']])
    })

    it('does nothing without its variable', () => {
      expect(paste(scriptWith(inTwoParts()), {VALEU: 'x'})).toBe('exit 1')
      expect([existsSync(file), existsSync(`${dir}.copy`), stubs.takeCalls()]).toEqual([true, false, []])
    })

    it('stops at the first command that fails, also across the start', () => {
      expect(paste(scriptWith({stopped: [sh`false`, removeFile(file)], started: [sh`tool`]}))).toBe('exit 1')
      expect([existsSync(file), stubs.takeCalls()]).toEqual([true, []])
    })
  })
})

describe('the sentence about a loss', () => {
  const kept: Loss = {kind: 'none', what: 'record'}
  const counted: Loss = {kind: 'bounded', atMost: 2, unit: 'record', log: 'a'}

  it.each<[Loss[], string]>([
    [[], 'nothing'],
    [[kept, kept], 'no record'],
    [[kept, counted], 'at most 2 records of a'],
    [[{...kept, unless: 'X'}, counted], 'at most 2 records of a; and no other record, unless X'],
    [[kept, {...kept, unless: 'X'}], 'no record, unless X'],
    [[kept, {kind: 'state', what: 'nodes'}], 'no record; but it loses nodes'],
  ])('for %j', (losses, sentence) => {
    expect(stated(losses).loses).toBe(sentence)
  })

  it.each<Loss>([
    {kind: 'tail', unit: 'message', log: 'a', from: 3},
    {kind: 'since-backup', what: 'writes'},
    {kind: 'unbounded', what: 'keys'},
  ])('calls a loss of the kind $kind unbounded', loss => {
    expect(stated([counted, loss]).loses).toContain('unbounded')
  })
})
