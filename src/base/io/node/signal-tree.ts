import treeKill from 'tree-kill'
import {onPath} from './on-path.ts'
import {childrenByProc, processTree} from './process-tree.ts'

/**
 * Signals a child process and its descendants, such as a launcher script and its program. Resolves when all were
 * signalled. The caller must ensure that `pid` has not been reused.
 */
export async function signalTree(pid: number, signal: NodeJS.Signals): Promise<void> {
  // On Linux tree-kill needs the `ps` of procps. Small images have BusyBox's, or none.
  if (process.platform === 'linux') for (const member of processTree(pid, childrenByProc())) send(member, signal)
  else if (onPath('pgrep')) await new Promise<void>(done => treeKill(pid, signal, () => done()))
  else send(pid, signal)
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // It has already exited.
  }
}
