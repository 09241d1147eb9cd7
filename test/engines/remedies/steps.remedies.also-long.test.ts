// The mechanism that all remedies share, with made-up ones.

import {appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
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
import {
  type BrokerProcess,
  inUseSentence,
  type Users,
  usersIn,
  usersScript,
} from '../../../src/engines/remedies/users.ts'
import {skipUnlessLinux} from '../../helpers/linux.ts'
import {sized} from '../../helpers/sized.ts'
import {contentsOf} from './files.ts'
import {assumeNoUsers} from './no-users.ts'
import {SCRIPTS_NEED_LINUX, type Session} from './shell.ts'
import {type Damage, dir, file, remedy, scriptWith, stepWith, stubs, work} from './steps.setup.ts'

assumeNoUsers()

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

it.each(["it's", '$G', 'a b', '~', '*', '`id`', 'a;b'])('a command passes %s on as it is', word => {
  expect(stubs.run(sh`printf %s ${word}`.text).stdout).toBe(word)
})

describe('a script', () => {
  skipUnlessLinux(SCRIPTS_NEED_LINUX)
  const inTwoParts = (): Commands => ({stopped: [removeFile(file)], started: [sh`tool ${new Variable('VALUE')}`]})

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

  const SHELLS = [['sh'], ['bash', '--norc', '-i'], ['sh', '-i'], ['bash']]
  describe.each(sized({ci: SHELLS.slice(0, 2), long: SHELLS}).map(shell => ({shell})))('in $shell', ({shell}) => {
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

describe('a script on another system', () => {
  function expectRefusal(session?: Session): void {
    const step = stepWith({stopped: cutOut(file, [{at: 4, bytes: 2}], dir), started: [sh`tool`]})
    const script = `${step.commands?.join('\n')}\n`
    const before = [contentsOf(dir), readdirSync(work)]
    for (const part of script.split(START_LINE)) expect(stubs.run(part, session).code).toBe(1)
    expect([contentsOf(dir), readdirSync(work)]).toEqual(before)
    expect(stubs.takeCalls()).not.toContain('tool ')
  }

  it("refuses with BSD's stat, even if the operator says that the node is stopped", () => {
    stubs.add('stat', 'case $1 in -*c) echo "stat: illegal option -- c" >&2; exit 1;; esac')
    expectRefusal({env: {NODE_IS_STOPPED: 'yes'}})
  })

  it('refuses without /proc', ({skip}) => {
    const withoutProc = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs none /proc && exec sh']
    skip(stubs.run('', {shell: withoutProc}).code !== 0, 'needs a mount namespace')
    expectRefusal({shell: withoutProc, env: {NODE_IS_STOPPED: 'yes'}})
  })
})

describe('the users of a directory on macOS', () => {
  const server: BrokerProcess = {name: 'server', configured: {paths: sh`:`, dir: '/'}}

  it.each<[string, {lsof: string; pgrep?: string}, Users]>([
    ['none', {lsof: 'exit 1'}, {certain: [], possible: [], isComplete: true}],
    ['open files', {lsof: 'echo 17; echo 23; exit 1'}, {certain: ['17', '23'], possible: [], isComplete: true}],
    ['an idle server', {lsof: 'exit 1', pgrep: 'echo 31'}, {certain: [], possible: ['31'], isComplete: true}],
    ['lsof fails', {lsof: 'echo lsof: error >&2; exit 1'}, {certain: [], possible: [], isComplete: false}],
  ])('%s', (_, {lsof, pgrep = 'exit 1'}, users) => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
    stubs.add('lsof', lsof)
    stubs.add('pgrep', pgrep)
    expect(usersIn(stubs.run(usersScript(dir, server)).stdout)).toEqual(users)

    vi.stubEnv('PATH', `${stubs.dir}:${process.env.PATH}`)
    const isUnused = users.isComplete && users.certain.length + users.possible.length === 0
    expect(inUseSentence(dir, '', server) === undefined).toBe(isUnused)
  })
})

describe('the sentence about a loss', () => {
  const kept: Loss = {kind: 'none', what: 'record'}
  const counted: Loss = {kind: 'bounded', atMost: 2, unit: 'record', log: 'a'}

  it.each<[Loss[]]>([
    [[]],
    [[kept, kept]],
    [[kept, counted]],
    [[{...kept, unless: 'X'}, counted]],
    [[kept, {...kept, unless: 'X'}]],
    [[kept, {kind: 'state', what: 'nodes'}]],
  ])('for %j', losses => {
    expect(stated(losses).loses).toMatchSnapshot()
  })

  it.each<Loss>([
    {kind: 'tail', unit: 'message', log: 'a', from: 3},
    {kind: 'since-backup', what: 'writes'},
    {kind: 'unbounded', what: 'keys'},
  ])('calls a loss of the kind $kind unbounded', loss => {
    expect(stated([counted, loss]).loses).toContain('unbounded')
  })
})
