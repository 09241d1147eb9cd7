// Finds the Python, Node.js or Java stack of each file operation, in a run whose interpreters had hooks loaded.
import {basename} from 'node:path'
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {InterpreterHooks} from '../../tracer/interpreter-hooks.ts'
import type {FileOperation} from '../../tracer/records.ts'
import type {Caller} from './frames.ts'
import {nodeFrames} from './node-calls.ts'
import {pythonCallers} from './python-stacks.ts'

/** The native modules of the interpreters. If libuv is a separate library, libuv's threads have no frame of Node.js. */
const INTERPRETER = /^(lib)?(python[\d.]*[a-z]*|node(js)?|uv)(\.so.*)?$/
const JDK = /^lib(java|nio)\.so$/

/** Says whether the native stack of an operation shows that Python or Node.js may have made the operation. */
export function isOfInterpreter({stack}: FileOperation): boolean {
  return hasModule(stack, INTERPRETER)
}

/**
 * Says whether a stack ends at the JDK's native code. That happens under the tracer, because only the preloaded library
 * can ask the JVM for Java frames.
 */
export function lacksJavaFrames({stack, mappedBy}: FileOperation): boolean {
  return hasModule(stack ?? mappedBy, JDK)
}

/**
 * Returns the native frames of an operation up to and including the first frame of Python or Node.js. The frames before
 * that one belong to an extension, such as the C++ code of a database.
 */
export function extensionFramesOf({stack}: FileOperation): CallStack['frames'] {
  const frames = stack?.frames ?? []
  return frames.slice(0, frames.findIndex(frame => 'module' in frame && INTERPRETER.test(basename(frame.module))) + 1)
}

function hasModule(stack: CallStack | undefined, name: RegExp): boolean {
  return stack?.frames.some(frame => 'module' in frame && name.test(basename(frame.module))) === true
}

/** Reads the logs of the hooks. The run that has written the logs must have ended. */
export function callersOf(
  operations: readonly FileOperation[],
  {dir}: InterpreterHooks,
  aheadMs: number,
): Map<FileOperation, Caller> {
  const [ofPython, ofNode] = [pythonCallers(dir), nodeFrames(dir, operations, aheadMs)]
  return new Map(
    operations.map(operation => {
      const ofJvm = (operation.stack ?? operation.mappedBy)?.frames.filter(frame => 'runtime' in frame)
      const frames = ofJvm?.length ? ofJvm : ofNode.get(operation)
      return [operation, ofPython.get(operation.beganMs) ?? {frames: frames ?? []}]
    }),
  )
}
