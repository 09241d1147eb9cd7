import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

/** How much bytecode a function runs before V8 considers optimising it. */
const BUDGET = {usual: 67_584, high: 1_000_000}

/**
 * Temporarily restricts V8's optimiser to very hot functions. Most processes of a lab run for a few seconds, and
 * Node.js 20 would spend a quarter of their CPU time compiling code that they never use. Later versions of Node.js lack
 * this flag.
 */
export function optimiseLater({forMs}: {forMs: number}): void {
  if (!isTuned() || !process.versions.node.startsWith('20.')) return
  setFlagsFromString(`--interrupt-budget=${BUDGET.high}`)
  setTimeout(() => setFlagsFromString(`--interrupt-budget=${BUDGET.usual}`), forMs).unref()
}
