// Small Python programs that change a directory and are killed, and the power loss that follows.

import {type ChildProcess, execFileSync, spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {expect, onTestFinished, vi} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import type {FileSystemModel} from '../../../../src/base/contracts/power-loss.ts'
import {SeededRandom} from '../../../../src/base/random.ts'
import type {PowerLoss} from '../../../../src/disk/power-loss/lossy/power-loss.ts'
import {whyUntracked, writerHasEnded} from '../../../../src/disk/power-loss/undo/completeness.ts'
import {filesBelow} from '../../../../src/disk/power-loss/undo/files-below.ts'
import {type Mechanism, WRITE_TRACKING} from '../../../../src/disk/power-loss/undo/mechanism.ts'
import {cutPowerOfProgram, type PowerLossOptions} from '../../../../src/disk/power-loss/undo/undo.ts'
import {whyNoTracing} from '../../../../src/disk/tracer/tracer.ts'
import {trackingPrefix} from '../../../../src/engines/write-tracking.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const FIND_PYTHON = 'import os, mmap, ctypes, sys; os.copy_file_range; print(sys.executable)'
export const PYTHON = spawnSync('python3', ['-c', FIND_PYTHON], {encoding: 'utf8'}).stdout?.trim()

const whyNone = process.platform !== 'linux' ? 'Linux only' : PYTHON ? undefined : 'no python3'
/** Why a mechanism cannot be tested on this machine. */
export const UNAVAILABLE: Record<Mechanism, string | undefined> = {
  preload: whyNone,
  ptrace: whyNone ?? (await whyNoTracing()),
}

const NUMBERS =
  process.arch === 'x64'
    ? 'PWRITE, FDATASYNC, IO_SETUP, IO_SUBMIT, IO_GETEVENTS, RENAMEAT2 = 18, 75, 206, 209, 208, 316'
    : 'PWRITE, FDATASYNC, IO_SETUP, IO_SUBMIT, IO_GETEVENTS, RENAMEAT2 = 68, 83, 0, 2, 4, 276'

/** Calls that Python's standard library lacks. */
const PRELUDE = `
import os, mmap, ctypes, signal, struct
${NUMBERS}
libc = ctypes.CDLL(None, use_errno=True)
def c(name, *args):
  function = libc[name]; function.restype = ctypes.c_long
  return function(*[ctypes.c_long(a) if isinstance(a, int) else a for a in args])
def rw(name, flags=0): return os.open(name, os.O_RDWR | flags, 0o600)
def stdio(name, text):
  stream = c('fopen', name, b'a'); c('fputs', text, stream); c('fflush', stream)
context = ctypes.c_long(); buffers = []
def submit(opcode, fd, data=b'', at=0):
  if not context.value: c('syscall', IO_SETUP, 8, ctypes.byref(context))
  buffer = ctypes.c_char.from_buffer(data) if isinstance(data, mmap.mmap) else ctypes.create_string_buffer(data)
  address = ctypes.addressof(buffer) if data else 0
  request = ctypes.create_string_buffer(struct.pack('QQHhIQQq', 0, 0, opcode, 0, fd, address, len(data), at), 64)
  buffers.extend([buffer, request])
  assert c('syscall', IO_SUBMIT, context, 1, struct.pack('Q', ctypes.addressof(request))) == 1
def reap(): assert c('syscall', IO_GETEVENTS, context, 1, 1, ctypes.create_string_buffer(32), 0) == 1
AIO_READ, AIO_WRITE, AIO_FSYNC = range(3)
def sync(*names):
  for name in names:
    fd = os.open(name, os.O_RDONLY); os.fsync(fd); os.close(fd)
`

/** Every file and folder below a directory, with its content. */
export type Tree = Record<string, string>

/** `A3 B1` for `AAAB`; zeros are `_`. */
export function runs(text: string): string {
  return text
    .replaceAll('\0', '_')
    .replace(/(.)\1*/gs, (run, letter) => `${letter}${run.length} `)
    .trim()
}

export class Machine {
  readonly root = join(tempDir(), 'data')
  readonly side: string
  /** Undefined: chosen automatically. */
  mechanism: Mechanism | undefined
  /** The time of the power loss is fixed, so that nothing counts as written back on a slow machine. */
  readonly #nowMs = Date.now()

  constructor(mechanism: Mechanism | undefined, files: Tree = {}, journalIn?: string) {
    this.mechanism = mechanism
    this.side = journalIn ? tempDir(journalIn) : `${this.root}.unsynced`
    mkdirSync(this.root)
    for (const [name, text] of Object.entries(files))
      if (text === 'folder') mkdirSync(join(this.root, name))
      else writeFileSync(join(this.root, name), text)
  }

  /** Starts a program in the directory. */
  async start(words: string[], library?: string): Promise<ChildProcess> {
    vi.stubEnv(WRITE_TRACKING, this.mechanism)
    const prefix = await trackingPrefix({dataDir: this.root, unsyncedDir: this.side} as NodeConfig, words[0])
    vi.unstubAllEnvs()
    const [command, ...args] = [...prefix, ...(library ? [`LD_PRELOAD=${library}`] : []), ...words]
    const child = spawn(command, args, {cwd: this.root, stdio: ['ignore', 'pipe', 'inherit']})
    onTestFinished(() => void child.kill('SIGKILL'))
    return child
  }

  async kill(child: ChildProcess): Promise<void> {
    if (child.kill('SIGKILL')) await once(child, 'close')
    expect(await writerHasEnded(this.side)).toBe(true)
  }

  /** Runs Python there; `alive` is called before it is killed. */
  async run(code: string, o: {alive?: (pid: number) => unknown; library?: string} = {}): Promise<void> {
    const program = `${PRELUDE}\nROOT = os.getcwd()\n${code}\nprint('done', flush=True)\nwhile True: signal.pause()\n`
    const child = await this.start([PYTHON, '-S', '-c', program], o.library)
    const [first] = await Promise.race([once(child.stdout!, 'data'), once(child, 'exit')])
    expect(String(first)).toMatch(/^done/)
    await o.alive?.(child.pid!)
    await this.kill(child)
  }

  cut(o: PowerLossOptions & {seed?: number} = {}): PowerLoss {
    return cutPowerOfProgram(this.root, this.side, new SeededRandom(o.seed ?? 1), {all: true, nowMs: this.#nowMs, ...o})
  }

  /** A `cut` that returns its result, and then restores the directory and the journal. */
  repeatableCut(): (o: PowerLossOptions & {seed?: number}) => PowerLoss & {tree: Tree} {
    // Hard links keep the inodes, by which the journal knows the files.
    const [parent, backup] = [dirname(this.root), tempDir()]
    execFileSync('cp', ['-al', this.root, this.side, backup])
    const files = filesBelow(backup).filter(({path}) => /^data\/|\/kept\//.test(path))
    const contents = files.map(({path}) => readFileSync(join(backup, path)))
    return o => {
      const result = {...this.cut(o), tree: this.tree}
      for (const dir of [this.root, this.side]) rmSync(dir, {recursive: true})
      execFileSync('cp', ['-al', `${backup}/.`, parent])
      for (const [i, {path}] of files.entries()) writeFileSync(join(backup, path), contents[i])
      return result
    }
  }

  /** The results of the same power loss under many seeds, as `name=runs` of each file, and where each is possible. */
  states(o: PowerLossOptions, seeds = 40): Record<string, FileSystemModel | undefined> {
    const cut = this.repeatableCut()
    const states: Record<string, FileSystemModel | undefined> = {}
    for (let seed = 0; seed < seeds; seed++) {
      const {fileSystem, tree} = cut({all: false, ...o, seed})
      const state = Object.entries(tree)
        .map(([name, text]) => `${name}=${runs(text)}`)
        .join(', ')
      expect(states[state] ?? fileSystem, state).toBe(fileSystem)
      states[state] = fileSystem
    }
    return states
  }

  /** Why a power loss would be refused. */
  refusal(isAlive = true): string | undefined {
    return whyUntracked(this.root, this.side, {isAlive})
  }

  get tree(): Tree {
    const names = readdirSync(this.root, {recursive: true}).map(String).sort()
    return Object.fromEntries(
      names.map(name => {
        const path = join(this.root, name)
        return [name, lstatSync(path).isFile() ? readFileSync(path, 'latin1') : 'folder']
      }),
    )
  }
}
