import {killMarkedCommand, markCommand} from './process-mark.ts'

/**
 * The guard reads descriptor 3, a pipe that only this process writes. A line dismisses it. EOF without a line means
 * that this process has died, so the guard kills `target`. The program replaces the shell, so it keeps the spawned pid
 * and receives signals directly. There is no `--` before `target`, because dash rejects it. The guard is not a child of
 * the program, so a signal to the program's process tree does not stop it.
 */
function script(target: string, mark: number | undefined): string {
  const [setMark, killMarked] = mark === undefined ? [':', ':'] : [markCommand(mark), killMarkedCommand(mark)]
  const guard = `exec >/dev/null 2>&1; read -r _ <&3 || { ${killMarked}; kill -KILL ${target}; }`
  return `( (${guard}) & ); exec 3<&-; ${setMark}; exec "$@"`
}

/** Written to the guard when the program has exited, because its pid may soon be reused. */
export const GUARD_DISMISSED = '\n'

/**
 * Wraps a command with a guard process that kills it when its parent dies for any reason. `withGroup` kills its whole
 * process group, which the program must lead. With `mark`, it marks the program's processes, and kills those too.
 */
export function guarded(
  {command, args}: {command: string; args: readonly string[]},
  {withGroup = false, mark}: {withGroup?: boolean; mark?: number} = {},
): [command: string, args: string[]] {
  return ['/bin/sh', ['-c', script(withGroup ? '-$$' : '$$', mark), 'chronik-guard', command, ...args]]
}
