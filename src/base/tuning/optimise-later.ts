import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

/** How much bytecode a function runs before V8 thinks of optimising it. */
const BUDGET = {usual: 67_584, high: 1_000_000}

/**
 * Lets V8 optimise only functions that run very often, for a while. Most processes of a lab live for a few seconds, and
 * Node.js 20 would spend a quarter of their CPU time on compiling code that they do not live to use. Later versions of
 * Node.js do not know this flag.
 */
export function optimiseLater({forMs}: {forMs: number}): void {
  if (!isTuned() || !process.versions.node.startsWith('20.')) return
  setFlagsFromString(`--interrupt-budget=${BUDGET.high}`)
  setTimeout(() => setFlagsFromString(`--interrupt-budget=${BUDGET.usual}`), forMs).unref()
}
