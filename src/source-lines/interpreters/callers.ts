// Gives the operations of a run with hooks their stacks in Python or Node.js.
import {basename} from 'node:path'
import type {InterpreterHooks} from '../../io/node/file-trace/interpreter-hooks.ts'
import type {FileOperation} from '../../io/node/file-trace/records.ts'
import type {Caller} from './frames.ts'
import {nodeFrames} from './node-calls.ts'
import {pythonCallers} from './python-stacks.ts'

/** If libuv is a library of its own, its threads have no frame of Node.js. */
const INTERPRETER = /^(lib)?(python[\d.]*[a-z]*|node(js)?|uv)(\.so.*)?$/

/** Does its native stack show that Python or Node.js may have made it? */
export function isOfInterpreter({stack}: FileOperation): boolean {
  return stack?.frames.some(frame => 'module' in frame && INTERPRETER.test(basename(frame.module))) === true
}

/** Reads the logs of the hooks. Their run must have ended. */
export function callersOf(operations: readonly FileOperation[], {dir}: InterpreterHooks): Map<FileOperation, Caller> {
  const [ofPython, ofNode] = [pythonCallers(dir), nodeFrames(dir, operations)]
  return new Map(
    operations.map(operation => {
      const frames = ofNode.get(operation)
      return [operation, ofPython.get(operation.beganMs) ?? {frames: frames ?? []}]
    }),
  )
}
