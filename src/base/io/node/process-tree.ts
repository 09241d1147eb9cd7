import {readdirSync} from 'node:fs'
import {kernelText} from './kernel-text.ts'
import {executable} from './on-path.ts'

/** Lists the direct children of a process. */
export type Children = (pid: number) => readonly number[]

/** The process and all its descendants, parents first. */
export function processTree(root: number, children: Children): number[] {
  const tree = new Set([root])
  for (const pid of tree) for (const child of children(pid)) tree.add(child)
  return [...tree]
}

/** A snapshot of the process table, on Linux. */
export function childrenByProc(): Children {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  return childrenIn(
    pids.map(pid => {
      const stat = kernelText(`/proc/${pid}/stat`)
      return [pid, Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ', 2)[1])]
    }),
  )
}

/** A snapshot of the process table, where there is no /proc. */
export async function childrenByPs(): Promise<Children> {
  const {execa} = await import('execa')
  const {stdout} = await execa(executable('ps'), ['-A', '-o', 'pid=', '-o', 'ppid='], {stdin: 'ignore', lines: true})
  return childrenIn(stdout.map(line => line.trim().split(/\s+/).map(Number)))
}

function childrenIn(table: readonly number[][]): Children {
  return of => table.filter(([, parent]) => parent === of).map(([pid]) => pid)
}
