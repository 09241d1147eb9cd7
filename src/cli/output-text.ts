import {oneLine} from '../base/one-line.ts'
import {clockTime} from '../base/units.ts'
import {withoutLeadingTime} from '../cluster/output/own-time.ts'
import type {OutputLine} from '../cluster/output/reader.ts'

/** A line of a node's output for the terminal. Its stamp, in local time, replaces a time at its start. */
export function outputText({text, wallMs, isStamped}: OutputLine): string {
  return oneLine(isStamped && wallMs !== undefined ? `${clockTime(wallMs)} ${withoutLeadingTime(text)}` : text)
}
