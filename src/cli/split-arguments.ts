import {split} from 'shlex'

/**
 * Splits a command line at a shell's quotes and backslashes. `$`, `*`, `|` and `#` stay text. Undefined if a quote is
 * open, or the line ends with a backslash.
 */
export function splitArguments(text: string): string[] | undefined {
  try {
    return split(text)
  } catch {
    return undefined
  }
}
