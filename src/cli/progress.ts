// Says what a long command is doing: on one erasable line of a terminal, or on separate lines of stderr in a pipe.
import {oneLine} from '../base/one-line.ts'
import type {HostLine} from '../lab/run-events.ts'
import type {StepPosition} from './step-position.ts'
import {WIDTH} from './terminal.ts'

/** In a pipe, the current activity is printed after this much silence, and then at longer intervals. */
const SILENCE_MS = 10_000
const REPEAT_MS = 30_000

export interface Output {
  asJson: boolean
  quiet: boolean
}

/** There is one stderr, so all runs of a command share this. */
const pipe: {activity: string; printed?: string; timer?: NodeJS.Timeout} = {activity: ''}
let isLineShown = false

/** Shows the current activity until `clearLine` is called. */
export function showProgress(output: Output, text: string): void {
  if (output.quiet || output.asJson) return
  if (isTerminal()) {
    // A line that wraps cannot be erased.
    process.stderr.write(`\r\u001b[K${`..    ${text}`.slice(0, (process.stderr.columns || WIDTH) - 1)}`)
    isLineShown = true
    return
  }
  pipe.activity = text
  pipe.timer ??= setTimeout(printActivity, SILENCE_MS).unref()
}

/** Shows a wait that has already lasted long, so a pipe gets it at once. */
export function showWaiting(output: Output, text: string): void {
  showProgress(output, text)
  if (pipe.timer && pipe.printed !== text) printActivity()
}

/** Once `work` has taken ten seconds, says what it is waiting for. */
export async function whileWaiting<T>(output: Output, awaited: string | (() => string), work: Promise<T>): Promise<T> {
  let isShown = false
  const timer = setInterval(() => {
    isShown = true
    showWaiting(output, `waiting for ${oneLine(typeof awaited === 'string' ? awaited : awaited())}`)
  }, SILENCE_MS).unref()
  try {
    return await work
  } finally {
    clearInterval(timer)
    if (isShown) clearLine(output)
  }
}

/** Shows what an event of a run says about its progress. `prefix` tells parallel runs apart. */
export function showRunEvent(output: Output, line: HostLine, prefix = '', position?: StepPosition): void {
  if (line.say === 'step') {
    showProgress(output, `${prefix}${position?.wordsAt(line.number) ?? `step ${line.number}`}: ${oneLine(line.title)}`)
  } else if (line.say === 'progress') showProgress(output, `${prefix}${oneLine(line.text)}`)
  else if (line.say === 'waiting') showWaiting(output, `${prefix}waiting for ${oneLine(line.text)}`)
}

/** Call it before printing anything else. */
export function clearLine(output: Output): void {
  clearTimeout(pipe.timer)
  pipe.timer = undefined
  pipe.printed = undefined
  if (isLineShown && !output.quiet && !output.asJson) process.stderr.write('\r\u001b[K')
  isLineShown = false
}

function printActivity(): void {
  process.stderr.write(`..    ${pipe.activity}\n`)
  pipe.printed = pipe.activity
  clearTimeout(pipe.timer)
  pipe.timer = setTimeout(printActivity, REPEAT_MS).unref()
}

/** A program that prints the piped output, such as `tee`, would write into the erasable line. */
function isTerminal(): boolean {
  return process.stdout.isTTY === true && process.stderr.isTTY === true && process.env.TERM !== 'dumb'
}
