import {execFileSync} from 'node:child_process'
import {once} from 'node:events'
import {copyFileSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {oneOf, SeededRandom} from '../../../src/base/random.ts'
import {linesOf} from '../../../src/disk/source-lines/lookup.ts'
import {TraceControl} from '../../../src/disk/tracer/control.ts'
import {markerRecord} from '../../../src/disk/tracer/records.ts'
import {sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {Machine, UNAVAILABLE} from '../power-loss/undo/machine.ts'
import {built, functionsIn, lacks, PROGRAMS, symbolsOf, trace} from './stacks.setup.ts'

const compiled = new Set<string>()

function compile(name: string, source: string, ...flags: string[]): string {
  const [path, from] = [join(built, name), join(PROGRAMS, source)]
  if (!compiled.has(name))
    execFileSync('gcc', ['-O2', '-w', '-fomit-frame-pointer', ...flags, '-o', path, from, '-ldl', '-lpthread'], {
      stdio: 'pipe',
    })
  compiled.add(name)
  return path
}

describe.for(['preload', 'ptrace'] as const)('%s', mechanism => {
  const test = it.skipIf(UNAVAILABLE[mechanism] || lacks('gcc', 'nm'))
  const library = () => compile('library.so', 'library.c', '-shared', '-fPIC', '-nostdlib')

  test('unwinds code without frame pointers, in threads, handlers, libraries and after an exec', async () => {
    const [program, next] = [compile('calls', 'calls.c'), compile('fixed', 'calls.c', '-no-pie')]
    const other = compile('other.so', 'library.c', '-shared', '-fPIC', '-nostdlib', '-DIS_LONGER')
    const stacks = await trace(mechanism, [program, next, library(), other])
    const callers = (name: string) => functionsIn(stacks.get(name), program).slice(2)
    expect(functionsIn(stacks.get('first'), program)).toEqual(['inner', 'outer', 'main', '_start'])
    expect(stacks.get('second')).toBe(stacks.get('first'))
    expect(callers('thread')).toEqual(['in_thread'])
    expect(callers('signal')).toEqual(['on_signal'])
    expect(callers('realigned')).toEqual(['realigned', 'main', '_start'])
    expect(new Set(callers('deep'))).toEqual(new Set(['recurse']))
    expect(stacks.get('deep')?.frames.length).toBeLessThanOrEqual(64)
    expect(callers('one library')).toEqual(['through', 'main', '_start'])
    expect(functionsIn(stacks.get('one library'), library())).toEqual(['within', 'call'])
    expect(functionsIn(stacks.get('another library'), other)).toEqual(['within', 'call'])
    expect(functionsIn(stacks.get('exec'), next)).toEqual(['inner', 'outer', 'main', '_start'])
    expect(JSON.stringify([...stacks.values()])).not.toContain('unsynced-')
  })

  test('gives the same ids in another run and another directory, and no stacks without data', async () => {
    const program = compile('calls', 'calls.c')
    const copy = join(tempDir(built), basename(program))
    copyFileSync(program, copy)
    const idsOf = async (path: string, recordsData = true) =>
      [...(await trace(mechanism, [path, path], recordsData)).values()].map(stack => stack?.id)
    const ids = await idsOf(program)
    expect(new Set(ids).size).toBeGreaterThan(5)
    expect(await idsOf(copy)).toEqual(ids)
    expect(await idsOf(program, false)).toEqual(ids.map(() => undefined))
  })

  test('gives source lines until the program is replaced', async () => {
    const program = compile(`lines-${mechanism}`, 'calls.c', '-g')
    const stack = (await trace(mechanism, [program, program])).get('first')!
    const functions = () => linesOf({...stack}).frames.flatMap(frame => (frame.line ? frame.function : []))
    expect(functions()).toEqual(['inner', 'outer', 'main'])
    const replace = (): number => {
      copyFileSync(compile('other-lines', 'calls.c', '-g', '-O0'), program)
      return statSync(program).ctimeMs
    }
    // The clock of the file system lags by up to a tick, so an immediate change may seem to precede the trace.
    await expect.poll(replace).toBeGreaterThan(stack.firstSeenMs!)
    expect(functions()).toEqual([])
  })

  test('a process that changes only other directories adds nothing to the trace', async () => {
    const machine = new Machine(mechanism)
    const control = new TraceControl(machine.side)
    control.reset({recordsData: true})
    const [status] = await once(await machine.start(['mkdir', '../outside']), 'close')
    expect([status, control.traceBytes]).toEqual([0, markerRecord('start').length])
  })

  test('leaves alone a program whose threads, children and signal handlers all change files', async () => {
    const stacks = await trace(mechanism, [compile('busy', 'busy.c')])
    expect(functionsIn(stacks.get('inside'), compile('busy', 'busy.c'))).toEqual(['work'])
  })

  const seeds = Array.from({length: sized({ci: 1, long: 4, large: 50})}, (_, at) => at + 1)
  test.for(seeds)('survives damaged binaries, seed %i', async seed => {
    const random = new SeededRandom(seed)
    const whole = readFileSync(library())
    const [call, within] = ['call', 'within'].map(name => symbolsOf(library()).filter(one => one.name === name)[0])
    const [from, to] = [
      Math.min(call.start, within.start),
      Math.max(...[call, within].map(one => one.start + one.bytes)),
    ]
    const {headers, indexAt, indexHeaderAt} = layoutOf(whole)
    const files = Array.from({length: 400}, (_, nth) => {
      const bytes = Buffer.from(whole)
      // Without its index, it is read as a static binary is.
      if (nth % 2 === 1) bytes.writeUInt32LE(0, indexHeaderAt)
      for (let left = nth < 2 ? 0 : 1 + random.below(8); left > 0; left--) {
        const [start, length] = oneOf(random, [...headers, [indexAt, 160], [indexAt, 160]])
        const at = start + random.below(length)
        bytes.fill(
          oneOf(random, [0, 0x7f, 0x80, 0xff, random.below(256)]),
          at,
          Math.min(at + oneOf(random, [1, 1, 4, 12]), bytes.length),
        )
      }
      whole.copy(bytes, from, from, to)
      const path = join(built, `damaged-${nth}`)
      writeFileSync(path, nth % 10 === 9 ? bytes.subarray(0, to + random.below(bytes.length - to)) : bytes)
      return path
    })
    const mapper = compile('mapper', 'mapper.c')
    const stacks = await trace(mechanism, [mapper, String(call.start), ...files])
    const functions = files.map(
      (_, nth) => stacks.get(String(nth))?.frames.filter(one => 'module' in one && one.module === mapper).length,
    )
    expect(functions.slice(0, 2)).toEqual([3, 3])
    expect(functions).toContain(1)
    expect(functions.filter(count => !count)).toEqual([])
  })
})

/** The ranges of the ELF header and of both tables of headers, and where .eh_frame_hdr is. .eh_frame follows it. */
function layoutOf(elf: Buffer) {
  const [segments, sections] = [32, 40].map(at => elf.readUInt32LE(at))
  const all = Array.from({length: elf.readUInt16LE(56)}, (_, nth) => segments + 56 * nth)
  const [indexHeaderAt] = all.filter(at => elf.readUInt32LE(at) === 0x6474e550)
  const headers = [
    [0, 64],
    [segments, 56 * all.length],
    [sections, 64 * elf.readUInt16LE(60)],
  ]
  return {headers, indexHeaderAt, indexAt: elf.readUInt32LE(indexHeaderAt + 8)}
}

it.skipIf(UNAVAILABLE.ptrace || lacks('gcc', 'nm'))('unwinds a static binary without .eh_frame_hdr', async () => {
  const program = compile('static', 'calls.c', '-static')
  const stacks = await trace('ptrace', [program])
  expect(functionsIn(stacks.get('exec'), program).slice(1, 4)).toEqual(['inner', 'outer', 'main'])
})

it.skipIf(UNAVAILABLE.preload || lacks('javac'))('names the frames of Java threads, and of no others', async () => {
  execFileSync('javac', ['-d', built, join(PROGRAMS, 'Calls.java')])
  const stacks = await trace('preload', ['java', '-Xcheck:jni', '-cp', built, 'Calls'])
  const own = (name: string) => stacks.get(name)?.frames.filter(one => 'runtime' in one && /^Calls/.test(one.function))
  expect(own('nio')).toEqual([
    {runtime: 'jvm', function: 'Calls.make', file: 'Calls.java', line: 9},
    {runtime: 'jvm', function: 'Calls.lambda$main$0', file: 'Calls.java', line: 14},
  ])
  expect(own('io')).toMatchObject([{function: 'Calls.main', line: 16}])
  expect(stacks.get('heap.hprof')?.frames[0]).toMatchObject({module: expect.stringMatching(/libjvm\.so$/)})
})
