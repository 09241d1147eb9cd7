import {once} from 'node:events'
import {statSync} from 'node:fs'
import {constants} from 'node:os'
import {text} from 'node:stream/consumers'
import {describe, expect, it} from 'vitest'
import {DiskHistory} from '../../../src/disk/power-loss/states/disk-history.ts'
import {readImage, writeImage} from '../../../src/disk/power-loss/states/image-files.ts'
import {type FaultRule, TraceControl} from '../../../src/disk/tracer/control.ts'
import {describeOperation, pathMatcher} from '../../../src/disk/tracer/sites.ts'
import {Machine, UNAVAILABLE} from '../power-loss/undo/machine.ts'

const PRELUDE = `
const fs = require('fs')
const attempt = run => { try { return run() ?? 'ok' } catch (error) { return error.code } }
const print = (...values) => console.log(JSON.stringify(values))
`

describe.for(['preload', 'ptrace'] as const)('%s', mechanism => {
  const test = it.skipIf(UNAVAILABLE[mechanism])

  function traced(files = {}, ...rules: FaultRule[]) {
    const machine = new Machine(mechanism, files)
    const control = new TraceControl(machine.side)
    control.reset({recordsData: true})
    for (const [slot, rule] of rules.entries()) control.setRule(slot, rule)
    const run = async (code: string) => {
      const child = await machine.start([process.execPath, '-e', PRELUDE + code])
      const [output, [, signal]] = await Promise.all([text(child.stdout!), once(child, 'close')])
      return {printed: output && JSON.parse(output), signal}
    }
    const operations = () => control.readAll().filter(operation => operation.kind !== 'start')
    return {machine, control, run, operations}
  }

  function historyOf(machine: Machine) {
    const history = new DiskHistory(readImage(machine.root))
    history.bind(writeImage(history.current, machine.root))
    return history
  }

  test('a restored image has the modes of its files', async () => {
    const {machine, run, operations} = traced()
    const history = historyOf(machine)
    await run(`process.umask(0); fs.mkdirSync('d', 0o750); fs.writeFileSync('d/run', 'x', {mode: 0o755})`)
    for (const operation of operations()) history.add(operation)
    writeImage(history.imageAt(history.steps.length), machine.root)
    writeImage(readImage(machine.root), machine.root)
    expect(['d', 'd/run'].map(path => statSync(`${machine.root}/${path}`).mode & 0o777)).toEqual([0o750, 0o755])
  })

  test('records the syncs that it omits, and still lets them fail', async () => {
    const rule: FaultRule = {action: 'fail', kinds: ['fdatasync'], value: constants.errno.EIO}
    const {control, run, operations} = traced({a: 'old', unchanged: 'old'}, rule)
    control.setTracking('trace-only')
    const {printed} = await run(`
      const O_PATH = 0o10000000
      const [fd, path] = [fs.openSync('a', 'r+'), fs.openSync('a', O_PATH)]
      fs.writeSync(fd, 'new')
      fs.fsyncSync(fs.openSync('unchanged', 'r'))
      print(...[() => fs.fsyncSync(fd), () => fs.fsyncSync(path), () => fs.fdatasyncSync(fd)].map(attempt))`)
    expect(printed).toEqual(['ok', 'EBADF', 'EIO'])
    expect(operations().flatMap(({kind, path, error}) => (error ? [] : `${kind} ${path}`))).toEqual([
      'write a',
      'fsync unchanged',
      'fsync a',
    ])
  })

  test('runs a program without tracking until the next reset', async () => {
    const {control, run, operations} = traced()
    const code = `print(attempt(() => fs.fsyncSync(fs.openSync('a', 'w'))))`
    control.setTracking('none')
    expect((await run(code)).printed).toEqual(['ok'])
    expect(operations()).toEqual([])
    control.reset()
    await run(code)
    expect(operations().at(-1)?.kind).toBe('fsync')
  })

  test('records every change, and the records rebuild the directory', async () => {
    const {machine, run, operations} = traced({old: 'old text'})
    const history = historyOf(machine)
    await run(`
      fs.mkdirSync('d')
      const fd = fs.openSync('d/a', 'w')
      fs.writevSync(fd, [Buffer.from('ab'), Buffer.from('cd')])
      fs.writeSync(fd, 'X', 9000)
      fs.fdatasyncSync(fd)
      fs.ftruncateSync(fd, 3)
      fs.linkSync('d/a', 'b')
      fs.symlinkSync('b', 'c')
      fs.renameSync('d', 'e')
      fs.writeFileSync('old', 'new')
      fs.unlinkSync('e/a')
      fs.rmdirSync('e')
      fs.fsyncSync(fs.openSync('.', 'r'))
      attempt(() => fs.unlinkSync('absent'))
      fs.writeFileSync('../outside', 'moved')
      fs.renameSync('../outside', 'inside')`)
    expect(operations().map(operation => describeOperation(operation))).toEqual([
      'mkdir d/',
      'create d/a',
      'write d/a: 4 bytes at 0',
      'write d/a: 1 bytes at 9,000',
      'fdatasync d/a',
      'truncate d/a to 3 bytes',
      'link b',
      'symlink c b',
      'rename d/ e/',
      'open(O_TRUNC) old',
      'write old: 3 bytes at 0',
      'close',
      'unlink e/a',
      'rmdir e',
      'fsync ./',
      'rename inside',
      'contents inside',
    ])
    for (const operation of operations()) history.add(operation)
    expect(history.current.differenceFrom(readImage(machine.root))).toBeUndefined()
  })

  test.for([
    ['kill-before', 'ab'],
    ['kill-after', 'abc'],
  ] as const)('%s the third write to a matching file', async ([action, stored]) => {
    const {machine, control, run} = traced({}, {action, kinds: ['write'], pattern: '*.log', skip: 2})
    const {signal} = await run(
      `for (const c of 'abcde') for (const name of ['other', '1.log']) fs.appendFileSync(name, c)`,
    )
    expect([signal, machine.tree['1.log'], control.fired(0), control.kills]).toEqual(['SIGKILL', stored, 1, 1])
    expect(control.firstHit(0)).toMatchObject({kind: 'write', path: '1.log', at: 2, length: 1})
  })

  test('limits the growth of matching files, and tells O_TRUNC from other truncations', async () => {
    const limit = {action: 'limit', kinds: ['write'], pattern: 'a'} as const
    const {machine, control, run} = traced({b: 'b'}, limit, {action: 'delay', kinds: ['truncate'], byOpen: true})
    const {printed} = await run(`
      fs.truncateSync('b')
      const [a, b] = ['a', 'b'].map(name => fs.openSync(name, 'w'))
      const write = (...args) => attempt(() => fs.writeSync(...args))
      print(write(a, 'abcd'), write(a, 'cd'), write(a, 'X', 0), write(b, 'free'))`)
    expect([printed, machine.tree]).toEqual([[2, 'ENOSPC', 1, 4], {a: 'Xb', b: 'free'}])
    expect([control.firstHit(0)?.length, control.fired(1)]).toEqual([4, 1])
  })

  test('fails a call without making it, once', async () => {
    const rule = {action: 'fail', kinds: ['fsync', 'rename'], value: constants.errno.EIO, times: 2} as const
    const {machine, run, operations} = traced({a: 'a'}, rule)
    const {printed} = await run(`
      const fd = fs.openSync('a', 'r+')
      print(...[() => fs.renameSync('a', 'b'), () => fs.fsyncSync(fd), () => fs.fsyncSync(fd)].map(attempt))`)
    expect([printed, machine.tree]).toEqual([['EIO', 'EIO', 'ok'], {a: 'a'}])
    expect(operations().map(({error}) => error)).toEqual([5, 5, 0])
  })

  test('a full disk stores what fits, fails the next write, and still allows overwrites', async () => {
    const {machine, run} = traced({}, {action: 'fill', kinds: ['write'], skip: 1, times: 1})
    const {printed} = await run(`
      const fd = fs.openSync('a', 'w')
      const write = (...args) => attempt(() => fs.writeSync(fd, ...args))
      print(write('0123'), write('abcdef'), write('g'), write('X', 0), attempt(() => fs.mkdirSync('d')))`)
    expect([printed, machine.tree]).toEqual([[4, 3, 'ENOSPC', 1, 'ENOSPC'], {a: 'X123abc'}])
  })

  test('a disk that is full once has room again when the program goes on', async () => {
    const {machine, run} = traced({}, {action: 'fill-once', kinds: ['write'], times: 1})
    const {printed} = await run(`
      const fd = fs.openSync('a', 'w')
      print(...['abcdef', 'def', '0123'].map(text => attempt(() => fs.writeSync(fd, text))))`)
    expect([printed, machine.tree]).toEqual([[3, 'ENOSPC', 4], {a: 'abc0123'}])
  })

  test('a full disk shortens a vectored write', async () => {
    const {machine, control, run} = traced()
    control.setFreeBytes(2)
    await run(`print(attempt(() => fs.writevSync(fs.openSync('a', 'w'), [Buffer.from('abc'), Buffer.from('def')])))`)
    expect(machine.tree).toEqual({a: 'ab'})
  })

  test('holds one fsync until its rule is removed, while other calls continue', async () => {
    const {machine, control, run, operations} = traced({}, {action: 'hold', kinds: ['fsync'], times: 1})
    const running = run(`
      fs.fsync(fs.openSync('a', 'w'), () => process.exit())
      setInterval(() => fs.appendFileSync('b', '.'), 2)`)
    await expect.poll(() => control.fired(0), {timeout: 60_000}).toBe(1)
    const before = machine.tree.b?.length ?? 0
    await expect.poll(() => machine.tree.b?.length ?? 0, {timeout: 60_000}).toBeGreaterThan(before + 5)
    expect(operations().filter(({kind}) => kind === 'fsync')).toEqual([])
    control.setRule(0, undefined)
    await running
    expect(operations().filter(({kind}) => kind === 'fsync')).toHaveLength(1)
  })

  test('a rule for calls that make data durable passes over the fsync of a file without unsynced data', async () => {
    const {control, run} = traced({}, {action: 'delay', kinds: ['fsync', 'write'], isPersisting: true})
    await run(`
      const fd = fs.openSync('a', 'w')
      fs.writeSync(fd, 'x')
      for (let times = 0; times < 3; times++) fs.fsyncSync(fd)
      fs.writeSync(fs.openSync('b', fs.constants.O_WRONLY | fs.constants.O_CREAT | fs.constants.O_DSYNC), 'x')`)
    expect(control.fired(0)).toBe(2)
  })

  test('delays a call', async () => {
    const {run, operations} = traced({}, {action: 'delay', kinds: ['fsync'], value: 50})
    await run(`fs.fsyncSync(fs.openSync('a', 'w'))`)
    expect(operations()[1].endedMs - operations()[1].beganMs).toBeGreaterThanOrEqual(50)
  })

  test('matches patterns as pathMatcher does', async () => {
    const patterns = ['a.log', '*.log', 'd/*', 'd/**', '?.l*', 'log', 'e/a.log']
    const rules = patterns.map(pattern => ({action: 'delay', kinds: ['create'], pattern}) as const)
    const {control, run, operations} = traced({}, ...rules)
    await run(
      `fs.mkdirSync('d/e', {recursive: true}); for (const name of ['a.log', 'd/ba.log', 'd/e/a.log', 'd/x']) fs.openSync(name, 'w')`,
    )
    const created = operations().filter(({kind}) => kind === 'create')
    expect(patterns.map((_, slot) => control.fired(slot))).toEqual([2, 3, 2, 3, 2, 0, 1])
    expect(patterns.map(pattern => created.filter(pathMatcher(pattern)).length)).toEqual([2, 3, 2, 3, 2, 0, 1])
  })
})
