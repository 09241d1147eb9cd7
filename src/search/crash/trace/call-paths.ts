// Reduces a stack to its call path: the part that tells the callers of a site apart, and is the same in each run.
import {basename} from 'node:path'
import type {CallStack, CodeAddress, NamedFrame} from '../../../base/contracts/source-lines.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {stackOf} from '../../../disk/tracer/stacks.ts'

/** A commit of etcd is 14 frames below its compaction. Frames further out are mostly those of a scheduler. */
const DEPTH = 16
/** Their frames depend on buffers and on the number of threads. */
const C_LIBRARY = /^(?:libc|libpthread|libstdc\+\+|libc\+\+|ld-musl)[.-]/
const JAVA_LIBRARY = /^(?:java|jdk|sun|scala|kotlin)\./
/** Their frames show how they run a program at that moment, and not which part of it. */
const INTERPRETER =
  /^(?:lib)?(?:python|pypy|node|nodejs|deno|bun|jvm|ruby|perl|php|lua|luajit|beam|(?:ba|da|z)?sh|busybox)(?:[\d.-]|$)/

const paths = new WeakMap<CallStack, string>()

/** The name of an operation's pair of site and call path. Undefined: it has no stack. */
export function pairOf({site, operation: {stack}}: Step): string | undefined {
  if (!stack) return undefined
  const path = paths.get(stack) ?? callPathOf(stack)
  paths.set(stack, path)
  return `${site} ${path}`
}

/** A frame counts once, so the depth of a recursion makes no difference. */
function callPathOf({frames}: CallStack): string {
  const end = frames.findIndex(frame => 'module' in frame && INTERPRETER.test(basename(frame.module)))
  const own = frames.slice(0, end < 0 ? undefined : end).filter(frame => !isOfLibrary(frame))
  const distinct = new Map(own.map(frame => [JSON.stringify(frame), frame]))
  return stackOf([...distinct.values()].slice(0, DEPTH)).id
}

function isOfLibrary(frame: CodeAddress | NamedFrame): boolean {
  return 'module' in frame ? C_LIBRARY.test(basename(frame.module)) : JAVA_LIBRARY.test(frame.function)
}
