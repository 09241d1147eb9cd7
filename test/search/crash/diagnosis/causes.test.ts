// For each cause, a program that makes this mistake, and one whose trace only resembles it.

import {describe, expect, it} from 'vitest'
import type {CrashSelector} from '../../../../src/base/contracts/crash-search.ts'
import {covers} from '../../../../src/checks/accepted-findings.ts'
import {crashOf} from '../../../../src/checks/verdict.ts'
import type {OperationKind} from '../../../../src/disk/tracer/records.ts'
import {FindingReporter} from '../../../../src/lab/finding-reporter.ts'
import {Checker} from '../../../../src/search/crash/check/checker.ts'
import {CAUSES, type CauseName} from '../../../../src/search/crash/diagnosis/causes.ts'
import {diagnose, withCause} from '../../../../src/search/crash/diagnosis/diagnose.ts'
import {culprit} from '../../../../src/search/crash/diagnosis/patterns.ts'
import {headlineOf} from '../../../../src/search/crash/finding/describe.ts'
import type {Finding} from '../../../../src/search/crash/finding/finding.ts'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {signatureOf} from '../../../../src/search/crash/finding/signature.ts'
import {verdictOf} from '../../../../src/search/crash/finding/verdict.ts'
import {errorsAt} from '../../../../src/search/crash/plan/injections.ts'
import type {Passed, Replay} from '../../../../src/search/crash/subject.ts'
import {withPowerLoss} from '../../../../src/search/crash/trace/state-losses.ts'
import {type CrashState, endOf, killAt} from '../../../../src/search/crash/trace/timeline.ts'
import {Exit, type FakeProgram, type FakeRun, FakeSubject, failedWith, searched, store} from '../fake-program.ts'

type Files = Record<string, string | undefined>

interface Example {
  program: FakeProgram
  /** Selects the crashes that are searched. */
  only?: CrashSelector
  /** Builds the failing state instead. */
  state?(subject: FakeSubject): Promise<CrashState>
  /** The run with an error at this site counts as crashed. */
  crashesAt?: string
}

/** Makes calls such as `open f; write f text; write f text 0; rename f g; fsync .`. */
function run(disk: FakeRun, script: string): void {
  for (const [call, path, text, at] of script.split('; ').map(command => command.split(' '))) {
    if (call === 'open') disk.open(path)
    else if (call === 'write') disk.write(path, text, at === undefined ? undefined : Number(at))
    else disk.call(call as OperationKind, path, call === 'rename' ? {to: text} : {})
  }
}

const save = (name: string, text: string) => `open new; write new ${text}; fsync new; rename new ${name}; fsync .`

/** A correct store that also makes this update once, and does not start while its files are `isBroken`. */
function updating(
  update: string | ((disk: FakeRun) => void),
  isBroken: (files: Files) => boolean,
  only: CrashSelector,
): Example {
  const program: FakeProgram = {
    start(disk) {
      if (isBroken(new Proxy({}, {get: (_, name: string) => disk.read(name)}))) throw new Exit()
      return store().start(disk)
    },
    put(disk, value, count) {
      store().put(disk, value, count)
      if (count === 2) typeof update === 'string' ? run(disk, update) : update(disk)
    },
  }
  return {program, only}
}

const at = (fault: CrashSelector['fault'], call: string, file: string): CrashSelector => ({fault, call, file})
const isNot = (text: string | undefined, ...valid: string[]) => text !== undefined && !valid.includes(text)

/** Runs the script, and the handler if one of its calls fails. */
const handling = (script: string, handler: string) => (disk: FakeRun) => {
  try {
    run(disk, script)
  } catch {
    run(disk, handler)
  }
}

/** It exits after a failed fsync, and its recovery builds on whatever it reads. */
const trustsCache: Example = {
  program: {
    put(disk, value) {
      run(disk, `write log >${value.padEnd(9_000, '.')}; fsync log`)
      disk.acknowledge(value)
    },
    start(disk) {
      if (disk.read('log') === undefined) run(disk, 'open log; fsync log')
      const [valid] = disk.read('log')!.match(/^(>v\d{3}\.{8996})*/)!
      disk.call('truncate', 'log', {at: valid.length})
      run(disk, 'fsync log; fsync .')
      return valid.match(/v\d+/g) ?? []
    },
  },
  async state(subject) {
    const source = await subject.trace()
    const step = source.ownSteps(1).findLast(({site}) => site === 'fsync log')!
    const {timeline} = (await subject.replay(errorsAt(source, {node: 1, step})[0])) as Replay
    const {recovery} = (await subject.check(endOf(timeline), {skipped: [], wantsTrace: () => true})) as Passed
    return withPowerLoss(endOf(recovery!), {loses: 'everything', fileSystem: 'ext4'}, [1])!
  },
}

const RECYCLE = `${save('a', 'stale')}; rename a b; fsync .; ${save('current', 'b')}; write b fresh 0; fsync b`
const TWO_WRITES = 'open f; write f begin; write f end; fsync f'
const TWO_COPIES = `${save('a', 'x')}; ${save('b', 'x')}; ${save('made', 'x')}`
const BACKUP = `${save('a', 'x')}; ${save('made', 'x')}`

const afterBackup = (handler: string) => (disk: FakeRun) => {
  run(disk, BACKUP)
  handling('open f; write f text; fsync f', handler)(disk)
}

function emptyingIfUnreadable(disk: FakeRun): void {
  run(disk, BACKUP)
  handling('read a', 'open a')(disk)
}

/** `resembles` has a pattern of this cause, and gets the cause `instead`. */
const EXAMPLES: Record<CauseName, {has: Example; resembles: Example; instead: CauseName | undefined}> = {
  'stale-contents': {
    has: updating(RECYCLE, ({current, b}) => !!current && b === 'stale', at('kill', 'rename', 'current')),
    resembles: updating(RECYCLE, ({current, b}) => !!current && b !== 'fresh', at('kill', 'rename', 'current')),
    instead: 'not-atomic',
  },
  'truncated-before-unlink': {
    has: updating(`${save('f', 'x')}; truncate f; unlink f`, ({f}) => f === '', at('kill', 'truncate', 'f')),
    resembles: updating(
      `${save('f', 'x')}; ${save('index', 'f')}; truncate f; unlink index; unlink f`,
      ({f, index}) => !!index && !f,
      at('kill', 'truncate', 'f'),
    ),
    instead: 'not-atomic',
  },
  'rewritten-in-place': {
    has: updating(`${save('f', 'x')}; open f; write f y; fsync f`, ({f}) => f === '', at('kill', 'open(O_TRUNC)', 'f')),
    resembles: updating(
      `${save('f', 'x')}; open f; write f y; fsync f; ${save('sum', 'y')}; write f z`,
      ({f, sum}) => isNot(f, 'x') && !sum,
      at('kill', 'open(O_TRUNC)', 'f'),
    ),
    instead: 'not-atomic',
  },
  'created-in-place': {
    has: updating('open f; write f x; fsync f', ({f}) => f === '', at('kill', 'create', 'f')),
    resembles: updating(
      `open f; write f x; fsync f; ${save('current', 'f')}; write f y`,
      ({f, current}) => f !== undefined && !current,
      at('kill', 'create', 'f'),
    ),
    instead: 'not-atomic',
  },
  'temporary-file-left': {
    has: updating('open t; write t x; fsync t; rename t f', ({t}) => t !== undefined, at('kill', 'create', 't')),
    resembles: updating(
      `open t; ${save('index', 't')}; write t x; fsync t; rename t f`,
      ({t, f, index}) => t === 'x' || (!!index && t === undefined && !f),
      at('kill', 'write', 't'),
    ),
    instead: 'not-atomic',
  },
  'deleted-too-early': {
    has: updating(
      `${BACKUP}; unlink a; ${save('b', 'x')}`,
      ({a, b, made}) => !!made && !a && !b,
      at('kill', 'unlink', 'a'),
    ),
    resembles: updating(`${TWO_COPIES}; unlink a; unlink b`, ({a, b}) => !a && !!b, at('kill', 'unlink', 'a')),
    instead: 'not-atomic',
  },
  'incomplete-write': {
    has: updating(
      `${save('f', 'head')}; write f begin; write f end; fsync f`,
      ({f}) => isNot(f, 'head', 'headbeginend'),
      at('kill', 'write', 'f'),
    ),
    resembles: updating(
      `${save('f', 'head')}; write f begin; write f end; fsync f`,
      ({f}) => f === 'headbegin',
      at('kill', 'write', 'f'),
    ),
    instead: 'not-atomic',
  },
  'not-atomic': {
    has: updating(`${save('a', 'x')}; ${save('b', 'x')}`, ({a, b}) => a !== b, at('kill', 'rename', 'a')),
    // The harm ends only because a later request overwrites the lost value.
    resembles: {
      program: {
        ...store(),
        outcome({timeline, atMs, cuts, alteredDisk}) {
          const writes = timeline.ownSteps(1, cuts.get(1)).filter(({site}) => site === 'write log').length
          const isLost = (writes >= 4 || alteredDisk) && timeline.responsesBy(atMs) < 3
          return isLost ? failedWith({harm: 'wrong-data'}) : undefined
        },
      },
      only: at('kill', 'write', 'log'),
    },
    instead: undefined,
  },
  'renamed-before-fsync': {
    has: {program: store('manifest unsynced'), only: at('power-loss', 'rename', 'manifest')},
    resembles: updating(
      `open t; fsync .; write t x; ${save('index', 't')}; rename t f; fsync .`,
      ({t, f, index}) => !!index && (t ?? f) !== 'x',
      at('power-loss', 'rename', 'f'),
    ),
    instead: 'not-synced',
  },
  'not-synced': {
    has: {program: store('log unsynced'), only: at('power-loss', 'write', 'log')},
    // The second page of one append survives without the first.
    resembles: updating(
      `${save('f', '\0'.repeat(8_192))}; write f ${'x'.repeat(4_096)} 0; write f ${'y'.repeat(4_096)} 4096; fsync f`,
      ({f = ''}) => f.startsWith('\0') && f.includes('y'),
      at('power-loss', 'write', 'f'),
    ),
    instead: 'incomplete-write',
  },
  'directory-not-synced': {
    has: updating(
      `${save('f', 'old')}; open t; write t x; fsync t; rename t g; write f new 0`,
      ({f, g}) => f === 'new' && !g,
      at('power-loss', 'rename', 'g'),
    ),
    // The name is needed only because an unsynced write is lost too.
    resembles: {
      ...updating(
        `${save('f', 'old')}; ${save('copy', 'old')}; open g; write copy new 0; write f new 0; fsync f`,
        ({f, g, copy}) => f === 'new' && g === undefined && copy !== 'new',
        {},
      ),
      async state(subject) {
        const timeline = await subject.trace()
        const {operation} = timeline.ownSteps(1).find(({site}) => site === 'fsync f')!
        return withPowerLoss(killAt(timeline, 1, operation.endedMs), {loses: 'everything', fileSystem: 'posix'}, [1])!
      },
    },
    instead: undefined,
  },
  'acknowledged-before-write': {
    has: {program: store('responds first')},
    // The value is written only to a file that recovery does not read.
    resembles: {
      program: {
        ...store(),
        put(disk, value, count) {
          if (disk.origin) return store().put(disk, value, count)
          disk.acknowledge(value)
          run(disk, `write notes ${value}`)
        },
      },
      state: async subject => {
        const timeline = await subject.trace()
        return killAt(timeline, 1, timeline.acknowledgements()[0].atMs)
      },
    },
    instead: undefined,
  },
  'fsync-error-ignored': {
    has: {program: store('ignores fsync error')},
    resembles: trustsCache,
    instead: 'failed-fsync-trusted',
  },
  'failed-fsync-trusted': {
    has: trustsCache,
    resembles: {program: store('ignores fsync error')},
    instead: 'fsync-error-ignored',
  },
  'read-error-ignored': {
    has: {
      ...updating(emptyingIfUnreadable, ({a, made}) => !!made && !a, at('error', 'read', 'a')),
      async state(subject) {
        const timeline = await subject.trace()
        const [error] = errorsAt(timeline, {node: 1, step: timeline.callsAt(1, 'read a')[0]})
        return endOf(((await subject.replay(error)) as Replay).timeline)
      },
    },
    resembles: updating(afterBackup('unlink a'), ({a, made}) => !!made && !a, at('error', 'write', 'f')),
    instead: 'harmful-error-handler',
  },
  'harmful-error-handler': {
    has: updating(afterBackup('unlink a'), ({a, made}) => !!made && !a, at('error', 'write', 'f')),
    resembles: updating(afterBackup('unlink f; write a y'), ({a}) => isNot(a, 'x'), at('error', 'write', 'f')),
    instead: 'error-ignored',
  },
  'crash-at-error': {
    has: {...updating(handling(TWO_WRITES, 'fsync f'), () => false, at('error', 'write', 'f')), crashesAt: 'write f'},
    resembles: {
      ...updating(handling(TWO_WRITES, 'open done'), ({done}) => done !== undefined, at('error', 'write', 'f')),
      crashesAt: 'write f',
    },
    instead: 'error-ignored',
  },
  'error-ignored': {
    has: updating(handling(TWO_WRITES, 'open done'), ({done}) => done !== undefined, at('error', 'write', 'f')),
    resembles: updating(afterBackup('unlink a'), ({a, made}) => !!made && !a, at('error', 'write', 'f')),
    instead: 'harmful-error-handler',
  },
}

async function findingOf({program, only, state: stateOf, crashesAt}: Example): Promise<Finding> {
  if (crashesAt) {
    const [subject, scope, violation] = [new FakeSubject(program), {skipped: []}, {harm: 'exit', message: ''} as const]
    const source = await subject.trace()
    const [error] = errorsAt(source, {node: 1, step: source.callsAt(1, crashesAt)[0]})
    const {timeline} = (await subject.replay(error)) as Replay
    const probe = new Checker(subject.check.bind(subject)).probeFor(violation, scope, () => true)
    const failure = {state: endOf(timeline), violation, culprit: culprit('error-ignored', timeline.failedStep!.step)}
    return withCause({...failure, subject, scope} as unknown as Finding, probe)
  }
  if (stateOf) {
    const [subject, scope] = [new FakeSubject(program), {skipped: []}]
    const probe = new Checker(subject.check.bind(subject)).probeFor({harm: 'loss', message: ''}, scope, () => true)
    const [failure] = (await probe(await stateOf(subject))).failures
    return {...(await diagnose(failure, {probe, isKnown: () => false})), subject, scope, fileSystems: ['ext4']}
  }
  const {findings} = await searched(program, {only, failFast: true, fileSystem: 'posix', forMs: 400_000})
  return findings[0]
}

describe.each(Object.keys(CAUSES) as CauseName[])('%s', name => {
  const {has, resembles, instead} = EXAMPLES[name]

  it('is the cause of a program that makes this mistake', async () => {
    expect((await findingOf(has))?.cause?.name).toBe(name)
  })

  it('is not the cause of a program that only resembles it', async () => {
    const {culprit, cause} = await findingOf(resembles)
    expect(CAUSES[name].patterns).toContain(culprit?.pattern)
    expect(cause?.name).toBe(instead)
  })
})

describe('a finding whose predictions have failed', () => {
  const example = EXAMPLES['acknowledged-before-write'].resembles

  it('has no cause and no advice', async () => {
    const {judgement} = verdictOf([await findingOf(example)], {}, new FindingReporter({runDir: '', rerun: String}))
    const labels = judgement.lines.map(({label}) => label)
    expect([judgement.result, crashOf(judgement)?.cause, labels.includes('trace')]).toEqual(['fail', undefined, true])
    expect(labels.filter(label => label === 'cause' || label === 'fix')).toEqual([])
  })

  it('has a headline that names no operation after the crash', async () => {
    expect(headlineOf(await findingOf(example))).not.toContain('notes')
  })

  it('has a regression test that fails', async () => {
    const only = selectorOf(await findingOf(example))
    expect(only).toMatchObject({call: 'write', file: 'notes'})
    expect((await searched(example.program, {only})).search.findings.hasFailure).toBe(true)
  })

  it('is accepted by its own entry and by one with its pattern as the cause, but by no other', async () => {
    const signature = signatureOf(await findingOf(example))!
    const {resembles, cause, ...others} = signature
    expect([resembles, cause]).toEqual(['acknowledged-before-write', undefined])
    const entries = [signature, {...others, cause: resembles}, {...others, cause: 'not-synced'}, others]
    expect(entries.map(entry => covers(entry, signature))).toEqual([true, true, false, false])
  })
})
