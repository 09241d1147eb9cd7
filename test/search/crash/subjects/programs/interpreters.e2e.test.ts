import {spawnSync} from 'node:child_process'
import {mkdirSync, readdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import type {NamedFrame} from '../../../../../src/base/contracts/source-lines.ts'
import {packageRoot} from '../../../../../src/base/package-root.ts'
import type {Step} from '../../../../../src/disk/power-loss/states/step.ts'
import {withInterpreterStacks} from '../../../../../src/search/crash/diagnosis/interpreter-stacks.ts'
import type {Finding} from '../../../../../src/search/crash/finding/finding.ts'
import {errorsAt} from '../../../../../src/search/crash/plan/injections.ts'
import {CommandSubject} from '../../../../../src/search/crash/subjects/command/command-subject.ts'
import {type CommandState, NODE} from '../../../../../src/search/crash/subjects/directory/command-timeline.ts'
import {TracedDirectory} from '../../../../../src/search/crash/subjects/directory/traced-directory.ts'
import {GeneratedNames} from '../../../../../src/search/crash/trace/generated-names.ts'
import {endOf, type Timeline} from '../../../../../src/search/crash/trace/timeline.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace} from './search.ts'

const hasPython = spawnSync('python3', ['-c', 'import sqlite3']).status === 0
const AMPLE = {msForStacks: Infinity}

interface Program {
  /** They are in `$SOURCE`. A comment on a line lists the sites of its operations. */
  files: Record<string, string>
  run: string
  check?: string
  env?(source: string): NodeJS.ProcessEnv
}

async function traced({files, run, check = 'true', env}: Program) {
  const source = join(tempDir(), 'the söurce')
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(source, name)), {recursive: true})
    writeFileSync(join(source, name), text)
  }
  const names = new GeneratedNames()
  const directory = new TracedDirectory({...process.env, SOURCE: source, ...env?.(source)}, names)
  onTestFinished(() => directory.close())
  const calibration = {names, longestMs: {setup: 0, run: 0, check: 0}, background: {isEndless: false}}
  const subject = new CommandSubject({run, check}, directory, {
    ...calibration,
    signal: new AbortController().signal,
    isFirst: false,
  })
  const extraRuns = vi.spyOn(subject, 'repeatWithHooks')

  async function framesOf(timeline: Timeline, step: Step, budget = AMPLE): Promise<NamedFrame[]> {
    const finding = {subject, state: endOf(timeline), culprit: {step}} as unknown as Finding
    const frames = (await withInterpreterStacks(finding, budget)).stacks?.get(step)?.frames ?? []
    // The native frames of an extension come first.
    return frames.filter(frame => 'runtime' in frame)
  }

  /** The sites of the steps whose innermost line in those files does not list them. */
  async function misplaced(timeline: Timeline, steps = timeline.ownSteps(NODE)): Promise<string[]> {
    expect(steps).not.toEqual([])
    const wrong: string[] = []
    for (const step of steps) {
      const {file = '', line = 0} = (await framesOf(timeline, step)).find(one => one.file?.includes('urce/')) ?? {}
      const text = files[file.split('urce/')[1]]?.split('\n')[line - 1] ?? ''
      const listed = /(?:#|\/\/) (.*)$/.exec(text)?.[1].split(', ') ?? []
      const isListed = (one: string) => one === step.site || (one.endsWith('*') && step.site.includes(one.slice(0, -1)))
      if (!listed.some(isListed)) wrong.push(`${step.site} at ${text.trim() || 'no line'}`)
    }
    return wrong
  }

  return {subject, source, extraRuns, framesOf, misplaced, timeline: await subject.trace()}
}

describe.skipIf(!canTrace || !hasPython)('the lines of Python (skipped: without Python or tracing)', () => {
  it('are found in C extensions, threads, buffered files and child processes', async () => {
    const program = `import os, sqlite3, threading
def save(name):
    with open(name, 'w') as file:  # create tmp, open(O_TRUNC) tmp
        file.write('buffered')
        file.flush()  # write tmp
        os.fsync(file.fileno())  # fsync tmp
    os.replace(name, 'state')  # rename state
def append():
    log = os.open('log', os.O_WRONLY | os.O_CREAT)  # create log
    os.write(log, b'a')  # write log
save('tmp')
thread = threading.Thread(target=append)
thread.start()
thread.join()
db = sqlite3.connect('store', isolation_level=None)  # create store
db.execute('create table t (a)')  # store*, fsync data, fdatasync data
if os.fork() == 0:
    os.mkdir('child')  # mkdir child
    os._exit(0)
os.wait()`
    const run = await traced({files: {'main.py': program}, run: 'sh -c \'python3 "$SOURCE/main.py"\''})
    expect(await run.misplaced(run.timeline)).toEqual([])
    const rename = run.timeline.ownSteps(NODE).find(({site}) => site === 'rename state') as Step
    const file = join(run.source, 'main.py')
    expect(await run.framesOf(run.timeline, rename)).toEqual([
      {runtime: 'python', function: 'save', file, line: 7},
      {runtime: 'python', function: '<module>', file, line: 11},
    ])
    expect(run.extraRuns).toHaveBeenCalledTimes(1)
    expect(readdirSync(join(packageRoot(), 'hooks'))).not.toContain('__pycache__')
  })

  it('are never those of another thread', async () => {
    const program = `import os, threading
def first():
    for _ in range(30): os.write(a, b'x')  # write a
def second():
    for _ in range(30): os.write(b, b'x')  # write b
a, b = [os.open(name, os.O_WRONLY | os.O_CREAT) for name in 'ab']  # create a, create b
for work in [first, second]: threading.Thread(target=work).start()`
    const run = await traced({files: {'main.py': program}, run: 'python3 "$SOURCE/main.py"'})
    expect((await run.misplaced(run.timeline)).filter(one => !one.endsWith('at no line'))).toEqual([])
  })

  it.each([
    ['inherits', '', (source: string) => ({PYTHONPATH: join(source, 'lib')})],
    ['sets', 'PYTHONPATH="$SOURCE/lib" ', undefined],
  ])('keep a PYTHONPATH that the command %s, and its sitecustomize', async (_, assignment, env) => {
    const files = {
      'lib/sitecustomize.py': 'import builtins\nbuiltins.NAME = "own"',
      'lib/store.py': 'import os\nos.mkdir(NAME)  # mkdir own',
    }
    const run = await traced({files, run: `${assignment}python3 -c 'import store'`, env})
    expect(await run.misplaced(run.timeline)).toEqual([])
  })

  it('are found for a recovery, for what it inherits, and after an error', async () => {
    const program = `import os, sys
if sys.argv[1] == 'check':
    os.mkdir('recovered')  # mkdir recovered
else:
    try:
        os.mkdir('store')  # mkdir store
    except OSError:
        os.mkdir('fallback')  # mkdir fallback`
    const python = 'python3 "$SOURCE/main.py"'
    const run = await traced({files: {'main.py': program}, run: `${python} run`, check: `${python} check`})
    const {subject, timeline} = run
    const outcome = await subject.check(endOf(timeline) as CommandState, {
      skipped: [],
      isThorough: true,
      wantsTrace: () => true,
    })
    const {recovery} = outcome as {recovery: Timeline}
    expect(recovery.disk(NODE).steps.map(({site}) => site)).toEqual(['mkdir store', 'mkdir recovered'])
    expect(await run.misplaced(recovery, recovery.disk(NODE).steps)).toEqual([])
    const [injection] = errorsAt(timeline, {node: NODE, step: timeline.ownSteps(NODE)[0]})
    const replay = (await subject.replay(injection)) as {timeline: Timeline}
    expect(replay.timeline.ownSteps(NODE).map(({site}) => site)).toEqual(['mkdir store', 'mkdir fallback'])
    expect(await run.misplaced(replay.timeline)).toEqual([])
    expect(run.extraRuns).toHaveBeenCalledTimes(3)
  })
})

describe.skipIf(!canTrace)('the lines of Node.js (skipped: without tracing)', () => {
  it('are found for sync, callback, promise and stream calls', async () => {
    const program = `import {appendFile, createWriteStream, fsyncSync, mkdirSync, openSync, writeFileSync, writeSync} from 'node:fs'
import {copyFile, open, rename, rm, writeFile} from 'node:fs/promises'
import {Readable} from 'node:stream'
import {finished, pipeline} from 'node:stream/promises'
import {promisify} from 'node:util'
import {Worker} from 'node:worker_threads'
import compact from './compact.cjs'
mkdirSync('one/two', {recursive: true}) // mkdir one, mkdir one/two
writeFileSync('one/two/sync', 'x') // create one/two/sync, write one/two/sync
const fd = openSync('log', 'a') // create log
writeSync(fd, 'x') // write log
fsyncSync(fd) // fsync log
await promisify(appendFile)('callback', 'x') // create callback, write callback
await Promise.all([
  writeFile('left', 'x'), // create left, write left
  writeFile('right', 'x'), // create right, write right
])
const handle = await open('tmp', 'w') // create tmp
await handle.writeFile('x') // write tmp
await handle.datasync() // fdatasync tmp
await handle.close()
await rename('tmp', 'state') // rename state
await copyFile('state', 'copy') // copy*
await rm('one', {recursive: true}) // one*
const stream = createWriteStream('stream') // create stream
stream.end('x') // write stream
await finished(stream)
await pipeline(Readable.from(['x', 'y']), createWriteStream('piped')) // create piped, write piped
await new Promise(compact)
new Worker(new URL('worker.cjs', import.meta.url))`
    const files = {
      'main.mjs': program,
      'compact.cjs': "module.exports = done => require('fs').truncate('log', 0, done) // truncate log",
      'worker.cjs': "require('fs').unlinkSync('left') // unlink left",
    }
    const run = await traced({files, run: 'node "$SOURCE/main.mjs"'})
    expect(await run.misplaced(run.timeline)).toEqual([])
    expect(run.extraRuns).toHaveBeenCalledTimes(1)
  })

  it('are those of the queued chunks of a stream, and none for calls that overlap', async () => {
    const program = `const fs = require('fs')
const stream = fs.createWriteStream('queued')
stream.write('a')
stream.once('ready', () => setImmediate(() => stream.end('bb')))
const fd = fs.openSync('shared', 'w')
// The only thread is busy until both calls have been made.
require('child_process').execFileSync('mkfifo', ['pipe'])
fs.open('pipe', 'r', () => {})
fs.fsync(fd, () => {})
fs.fsync(fd, () => {})
fs.openSync('pipe', 'w')`
    const run = await traced({files: {'main.cjs': program}, run: 'UV_THREADPOOL_SIZE=1 node "$SOURCE/main.cjs"'})
    const lines: Record<string, unknown[]> = {}
    for (const step of run.timeline.ownSteps(NODE))
      lines[step.site] = [...(lines[step.site] ?? []), (await run.framesOf(run.timeline, step))[0]?.line]
    expect(lines['write queued']).toEqual([3, 4])
    expect(lines['fsync shared'][0]).toBeUndefined()
  })

  it.each([
    ['inherits', '', () => ({NODE_OPTIONS: '--title=own'})],
    ['sets', 'NODE_OPTIONS=--title=own ', undefined],
  ])('keep the NODE_OPTIONS that the command %s', async (_, assignment, env) => {
    const files = {'main.cjs': "require('fs').mkdirSync(process.title) // mkdir own"}
    const run = await traced({files, run: `${assignment}node "$SOURCE/main.cjs"`, env})
    expect(await run.misplaced(run.timeline)).toEqual([])
  })

  it('are missing if the extra run hangs, which leaves later runs as they were', async () => {
    const program = `if (process.env.CHRONIK_NODE_OPTIONS) for (;;);
require('fs').mkdirSync('store')`
    const {subject, timeline, framesOf} = await traced({files: {'main.cjs': program}, run: 'node "$SOURCE/main.cjs"'})
    expect(await framesOf(timeline, timeline.ownSteps(NODE)[0], {msForStacks: 300})).toEqual([])
    const later = await subject.trace()
    expect([later.ownSteps(NODE).map(({site}) => site), later.limits]).toEqual([['mkdir store'], []])
  })

  it('cost no run for the operation of another program', async () => {
    const {timeline, framesOf, extraRuns} = await traced({files: {}, run: 'mkdir store'})
    expect(await framesOf(timeline, timeline.ownSteps(NODE)[0])).toEqual([])
    expect(extraRuns).not.toHaveBeenCalled()
  })
})
