import {spawn} from 'node:child_process'
import {existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout} from 'node:timers/promises'

const PERIOD_US = 100_000
const GONE_MS = 5_000
/** Moves the shell into the group that is `$0`; what it becomes, and all that this starts, stays there. */
const ENTER = 'echo $$ > "$0/cgroup.procs" && exec "$@"'

/** A control group of Linux whose processes get so many CPUs together. */
export class CpuShare {
  readonly #dir: string

  constructor(dir: string) {
    this.#dir = dir
  }

  /** The command line that runs a command in this group. */
  command(...words: string[]): [program: string, args: string[]] {
    return ['/bin/sh', ['-c', ENTER, this.#dir, ...words]]
  }

  startBusyLoops(count: number): void {
    for (let n = 0; n < count; n++)
      spawn(...this.command(process.execPath, '-e', 'for (;;);'), {stdio: 'ignore'}).unref()
  }

  /** Kills the processes that are still in the group. */
  async remove(): Promise<void> {
    for (const pid of readFileSync(join(this.#dir, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean))
      process.kill(Number(pid), 'SIGKILL')
    for (const untilMs = performance.now() + GONE_MS; performance.now() < untilMs; ) {
      try {
        rmdirSync(this.#dir)
        return
      } catch {
        await setTimeout(20)
      }
    }
  }
}

/** Undefined where this user may not limit a control group. */
export function createCpuShare(cpus: number): CpuShare | undefined {
  const [quota, period] = [Math.round(cpus * PERIOD_US), PERIOD_US].map(String)
  const limits = {
    // Version 1 has a tree for each controller, version 2 one for all.
    v1: {'cpu.cfs_period_us': period, 'cpu.cfs_quota_us': quota},
    v2: {'cpu.max': `${quota} ${period}`},
  }
  for (const {root, version} of cpuTrees()) {
    const dir = join(root, `chronik-busy-${process.pid}-${quota}`)
    try {
      mkdirSync(dir)
    } catch {
      continue
    }
    if (Object.keys(limits[version]).every(name => existsSync(join(dir, name)))) {
      for (const [name, value] of Object.entries(limits[version])) writeFileSync(join(dir, name), value)
      return new CpuShare(dir)
    }
    rmdirSync(dir)
  }
  return undefined
}

function cpuTrees(): Array<{root: string; version: 'v1' | 'v2'}> {
  if (!existsSync('/proc/mounts')) return []
  return readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map(line => line.split(' '))
    .filter(([, , type, options]) => type === 'cgroup2' || (type === 'cgroup' && options.split(',').includes('cpu')))
    .map(([, root, type]) => ({root, version: type === 'cgroup2' ? 'v2' : 'v1'}))
}
