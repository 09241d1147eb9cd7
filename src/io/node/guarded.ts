/**
 * Reads descriptor 3, which is ours alone. A line dismisses it; the end of it without one, which the death of this
 * process brings, makes it end `whom`. The program itself takes the shell's place: its process id is the one that was
 * spawned, and signals reach it directly. No `--` stands before `whom`: dash refuses that. The guard is not a
 * child of the program, so a signal to the program's process tree does not stop it.
 */
const script = (whom: string): string =>
  `( (exec >/dev/null 2>&1; read -r _ <&3 || kill -KILL ${whom}) & ); exec 3<&-; exec "$@"`

/**
 * Written to the guard when the process has ended by itself: there is nothing to end any more, and its number may be
 * somebody else's soon.
 */
export const GUARD_DISMISSED = '\n'

/**
 * The command of a program that does not notice when who started it is gone, with a guard beside it that does, however
 * that one ended. `withGroup`: ends all that the program has started, too; it has to lead a process group.
 */
export function guarded(
  {command, args}: {command: string; args: readonly string[]},
  {withGroup = false} = {},
): [command: string, args: string[]] {
  return ['/bin/sh', ['-c', script(withGroup ? '-$$' : '$$'), 'chronik-guard', command, ...args]]
}
