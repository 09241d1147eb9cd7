// The least that one check of a crash state costs: a directory is restored, and an adapter that stays running gets
// requests like those of chronik's check. Nothing is traced or judged.
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {andUndo, machineCpuMs} from './measure.mjs'

const VALUE_BYTES = [12, 700, 40, 5_000, 20, 150, 13_000]
const KEYS = Array.from({length: 36}, (_, n) => `key${n}`)

/** Returns the CPU time for one state of a key-value store. `adapter` is a shell command that runs in `cwd`. */
export function floorCpuMs(adapter, cwd, seconds) {
  const top = mkdtempSync(join(tmpdir(), 'chronik-bench-'))
  const dir = join(top, 'data')
  return andUndo(
    () => rmSync(top, {recursive: true, force: true}),
    async () => {
      const files = await filesAfterKill(new Adapter(adapter, cwd), dir)
      const running = new Adapter(adapter, cwd)
      const endsAtMs = performance.now() + 1_000 * seconds
      const cpuMsBefore = machineCpuMs()
      let states = 0
      for (; performance.now() < endsAtMs; states++) {
        restore(dir, files)
        await check(running, dir)
      }
      const cpuMs = machineCpuMs() - cpuMsBefore
      await running.kill()
      return cpuMs / states
    },
  )
}

class Adapter {
  #process
  #responses

  constructor(command, cwd) {
    this.#process = spawn('sh', ['-c', `exec ${command}`], {cwd, stdio: ['pipe', 'pipe', 'ignore']})
    this.#responses = createInterface({input: this.#process.stdout})[Symbol.asyncIterator]()
  }

  /** Sends all requests before it reads the first response. */
  async pipeline(...requests) {
    this.#process.stdin.write(`${requests.join('\n')}\n`)
    for (const request of requests) {
      const {value: response = 'no response'} = await this.#responses.next()
      if (!/^(ok|unsupported)/.test(response)) throw new Error(`${request.slice(0, 30)}: ${response}`)
    }
  }

  async ask(...requests) {
    for (const request of requests) await this.pipeline(request)
  }

  async kill() {
    this.#process.kill('SIGKILL')
    await once(this.#process, 'close')
  }
}

async function filesAfterKill(adapter, dir) {
  mkdirSync(dir)
  await adapter.ask(`open ${dir}`)
  for (const [n, key] of KEYS.entries())
    await adapter.ask(`put ${key} ${'v'.repeat(VALUE_BYTES[n % VALUE_BYTES.length])}`, 'sync')
  await adapter.kill()
  return filesBelow(dir)
}

/** A directory has no `bytes`. */
function filesBelow(dir) {
  return readdirSync(dir, {withFileTypes: true}).flatMap(entry => {
    const path = join(dir, entry.name)
    return entry.isDirectory() ? [{path}, ...filesBelow(path)] : [{path, bytes: readFileSync(path)}]
  })
}

function restore(dir, files) {
  rmSync(dir, {recursive: true})
  mkdirSync(dir)
  for (const {path, bytes} of files) {
    if (bytes) writeFileSync(path, bytes)
    else mkdirSync(path)
  }
}

async function check(adapter, dir) {
  const openAndRead = async () => {
    await adapter.ask(`open ${dir}`)
    await adapter.pipeline('keys', ...KEYS.map(key => `get ${key}`))
  }
  await openAndRead()
  await adapter.ask(`put new ${'n'.repeat(40)}`, `put other ${'o'.repeat(5_000)}`, 'sync', 'close')
  await openAndRead()
  await adapter.ask(`put key1 ${'r'.repeat(40)}`, 'delete key2', 'maintain', 'sync', 'close')
  await openAndRead()
  await adapter.ask('close')
}
