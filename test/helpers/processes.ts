import {type ChildProcess, execFileSync} from 'node:child_process'
import {until} from './nodes.ts'

/** Processes whose words name this folder: supervisors and nodes of the clusters in it. */
export function processesOf(dir: string): Array<{pid: number; command: string}> {
  const text = execFileSync('ps', ['-axww', '-o', 'pid=,stat=,args='], {encoding: 'utf8', maxBuffer: 64 * 1024 * 1024})
  return text.split('\n').flatMap(line => {
    const [, pid, state, command] = /^\s*(\d+)\s+(\S+)\s+(.*)$/.exec(line) ?? []
    return command?.includes(dir) && !state.startsWith('Z') && !/^ps /.test(command) && /dist\/\w/.test(command)
      ? [{pid: Number(pid), command}]
      : []
  })
}

export async function noneLeft(dir: string, withinMs = 15_000): Promise<void> {
  await until(async () => (processesOf(dir).length === 0 ? true : undefined), {
    what: `no process left in ${dir}; there are ${JSON.stringify(processesOf(dir))}`,
    withinMs,
  })
}

export function parentOf(pid: number): number {
  return Number(execFileSync('ps', ['-o', 'ppid=', '-p', String(pid)], {encoding: 'utf8'}))
}

/** The suite host of a running command. It is the command's child, or on Linux the child of the command's reaper. */
export function suiteHostOf(command: ChildProcess): number {
  const hosts = processesOf('suite-host')
  const lines = execFileSync('ps', ['-ax', '-o', 'pid=,ppid='], {encoding: 'utf8'}).trim().split('\n')
  const parents = new Map(lines.map(line => line.trim().split(/\s+/).map(Number) as [number, number]))
  const host = hosts.find(({pid}) => {
    const parent = parents.get(pid)
    return parent !== undefined && (parent === command.pid || parents.get(parent) === command.pid)
  })
  if (!host) throw new Error(`Process ${command.pid} has no suite host.`)
  return host.pid
}
