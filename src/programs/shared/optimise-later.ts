import {setFlagsFromString} from 'node:v8'

/** V8's own value is 67,584. */
const BYTECODE_RUN_BEFORE_A_LOOK = 1_000_000

/**
 * Lets V8 optimise only functions that run very often. Most processes of a lab live for a few seconds, and Node.js 20
 * would spend a quarter of their CPU time on compiling code that they do not live to use. Later versions of Node.js do
 * not know this flag.
 */
export function optimiseLater(): void {
  if (process.versions.node.startsWith('20.')) setFlagsFromString(`--interrupt-budget=${BYTECODE_RUN_BEFORE_A_LOOK}`)
}
