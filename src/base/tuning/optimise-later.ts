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
  setBudget(BUDGET.high)
  setTimeout(optimiseNow, forMs).unref()
}

/** Ends that restriction early, in a process that is about to run the same code thousands of times. */
export function optimiseNow(): void {
  setBudget(BUDGET.usual)
}

function setBudget(bytes: number): void {
  if (isTuned() && process.versions.node.startsWith('20.')) setFlagsFromString(`--interrupt-budget=${bytes}`)
}
