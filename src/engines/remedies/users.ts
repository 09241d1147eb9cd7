// Finds the processes that use a directory. On Linux, the scripts and chronik run the same shell function.
//
// Files are compared by device and inode, because a process in a container knows them by other paths.
import {spawnSync} from 'node:child_process'
import {distinct, some} from '../../base/lists.ts'
import {type Command, sh} from './commands.ts'

/** How to find a broker that neither descriptors, mappings nor locks show. */
export interface BrokerProcess {
  /** The beginning of its name in /proc/PID/comm. */
  name: string
  /**
   * For a broker that keeps no file open while it is idle. `paths` prints the directories that the process `$p` is
   * configured to use, and `dir` is what one of them must be. `from PATH` prints a path as that process resolves it.
   */
  configured?: {paths: Command; dir: string}
}

export interface Users {
  /** Process IDs, or `unknown` for the holder of a lock in another PID namespace. */
  certain: string[]
  possible: string[]
  /** False if the processes could not be listed. Empty lists then prove nothing. */
  isComplete: boolean
}

const TIMEOUT_MS = 30_000
const LAST_LINE = 'listed'

/** The first words of a `find` that visits everything in `dir` that can be a broker's. */
export function everythingIn(dir: string): Command {
  return sh`find -L ${dir} \t-name lost+found -prune -o`
}

/** Defines `users_of`, which prints a line for each process: its ID, after a `?` if it only may use the directory. */
export function usersFunction(dir: string, broker: BrokerProcess | undefined): Command {
  // /proc/locks also shows the processes of other users, and etcd's locks even from another PID namespace.
  const byFiles = sh`{
    ${everythingIn(dir)} -exec stat -Lc 'own %d %i' {} +
    find /proc/[0-9]*/fd -type l -exec stat -Lc 'fd %d %i %n' {} +
    grep -H / /proc/[0-9]*/maps; cat /proc/locks
  } 2> /dev/null | awk '
    function id(d, i) { return sprintf("%02x:%02x:%s",
      int(d / 256) % 4096, d % 256 + int(d / 1048576) * 256, i) }
    function pid(path) { split(path, part, "/"); return part[3] }
    $1 == "own" { own[id($2, $3)]; files++; next }
    $1 == "fd" { fds++; if (id($2, $3) in own) print pid($4); next }
    ($4 ":" $5) in own { print pid($1) }
    $6 in own { print ($5 > 0 ? $5 : "unknown") }
    END { if (!files || !fds) print "?unknown" }'`
  return sh`users_of() {\n  ${byFiles}${broker ? sh` &&\n  ${byName(dir, broker)}` : sh``}\n}`
}

/** The files of a process that cannot be inspected belong to its user, so it counts only if that user has some here. */
function byName(dir: string, {name, configured}: BrokerProcess): Command {
  const hasFiles = sh`find -L ${dir} \t  -type f -user "$(stat -c %u "$p")" | grep -q .`
  const decide = configured
    ? sh`root=$p/root; test -d "$root" || root=
    from() { case $1 in /*) echo "$root$1";; *) echo "$p/cwd/$1";; esac; }
    paths=$(${configured.paths})
    if echo "$paths" | while read -r path; do
      test "$path" -ef ${configured.dir} && echo
    done | grep -q ''; then echo "\${p#/proc/}"
    elif test -d "$(echo "$paths" | head -n 1)"; then :
    elif test -n "$root" || ${hasFiles}; then
      echo "?\${p#/proc/}"; fi`
    : sh`if ! test -d "$p/root" && ${hasFiles}; then
      echo "?\${p#/proc/}"; fi`
  // A process that has ended has no command line.
  return sh`for p in $(grep -l ${`^${name}`} /proc/[0-9]*/comm 2> /dev/null); do
    p=\${p%/comm}; grep -q . "$p/cmdline" || continue
    ${decide}
  done 2> /dev/null`
}

/** For systems without /proc. lsof exits 1 unless every file is open, so only a message shows that it has failed. */
function byLsof(dir: string, broker: BrokerProcess | undefined): Command {
  const idle = broker?.configured ? sh`pgrep ${`^${broker.name}`} 2>&1 | sed 's/^/?/'` : sh`:`
  return sh`{ lsof -t -a -d '^cwd,^rtd' -x l +D ${dir} 2>&1; ${idle}; } |
    sed -E '/^[?]?[0-9]+$/!s/.*/?unknown/'`
}

/** The input for `sh` whose output `usersIn` reads. */
export function usersScript(dir: string, broker?: BrokerProcess): string {
  const list = process.platform === 'linux' ? sh`${usersFunction(dir, broker)}\nusers_of` : byLsof(dir, broker)
  return `${list.text.replaceAll('\t', ' ')} && echo ${LAST_LINE}\n`
}

export function usersIn(output: string): Users {
  const lines = distinct(output.split('\n'))
  return {
    certain: lines.filter(line => /^(\d+|unknown)$/.test(line)),
    possible: lines.flatMap(line => /^\?(\d+)$/.exec(line)?.[1] ?? []),
    isComplete: lines.includes(LAST_LINE) && !lines.includes('?unknown'),
  }
}

/** Names the processes that use `dir`, or says that they are unknown, and ends with `advice`. Undefined: none does. */
export function inUseSentence(dir: string, advice: string, broker?: BrokerProcess): string | undefined {
  const {stdout} = spawnSync('sh', {input: usersScript(dir, broker), encoding: 'utf8', timeout: TIMEOUT_MS})
  const {certain, possible, isComplete} = usersIn(stdout ?? '')
  const found = certain.length > 0 ? certain : possible
  if (found.length > 0)
    return `A running process (PID ${some(found)}) ${certain.length > 0 ? 'uses' : 'may use'} ${dir}. ${advice}`
  return isComplete ? undefined : `The processes cannot be listed, so one may use ${dir}. ${advice}`
}
