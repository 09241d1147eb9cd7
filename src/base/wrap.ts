// In this file, an undefined width stands for a pipe or a file, where lines are never wrapped.
import {stripVTControlCharacters} from 'node:util'

/** The length of a line without its colour codes. */
export function visibleLength(text: string): number {
  return stripVTControlCharacters(text).length
}

/** Breaks a line between words. A word longer than `width`, such as a path, stays whole so that it can be copied. */
export function wrapWords(text: string, width: number | undefined): string[] {
  if (width === undefined || text.length <= width) return [text]
  const lines = ['']
  for (const [, gap, word] of text.trimEnd().matchAll(/( *)([^ ]+)/g)) {
    const line = lines[lines.length - 1]
    if (line !== '' && visibleLength(line + gap + word) > width) lines.push(word)
    else lines[lines.length - 1] += gap + word
  }
  return lines
}

/** Prints `text` after `head`. Continuation lines are aligned with the start of `text`. */
export function hanging(head: string, text: string, width: number | undefined): string[] {
  const indent = visibleLength(head)
  return wrapWords(text, width && width - indent).map((line, i) => (i === 0 ? head : ' '.repeat(indent)) + line)
}

/** Wraps every line of `text`, keeping its indentation. */
export function wrapText(text: string, width: number | undefined): string {
  if (width === undefined) return text
  return text
    .split('\n')
    .flatMap(line => {
      const words = line.trimStart()
      return hanging(line.slice(0, line.length - words.length), words, width)
    })
    .join('\n')
}

/** Wraps `text` and appends a command. The command is never broken: if it does not fit, it gets its own line. */
export function withCommand(text: string, command: string | undefined, width: number | undefined): string {
  const wrapped = wrapText(text, width)
  if (command === undefined) return wrapped
  const lastLine = `${wrapped.slice(wrapped.lastIndexOf('\n') + 1)} ${command}`
  return `${wrapped}${width === undefined || visibleLength(lastLine) <= width ? ' ' : '\n  '}${command}`
}
