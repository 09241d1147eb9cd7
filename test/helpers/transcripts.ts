// The `console` blocks of the manual: their commands, and the form in which they show output.

/** The width of the terminal on which transcripts are made. */
export const TRANSCRIPT_COLUMNS = 100

export interface Turn {
  /** As it is typed. It goes on after a line that ends in a backslash. */
  command: string
  shown: string
}

export function turnsOf(transcript: string): Turn[] {
  const turns = transcript.matchAll(/^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)/gm)
  return [...turns].map(([, command, shown]) => ({command, shown}))
}

/** Joins a line with the next if that begins with a plain word for which the line had no room. */
function unwrapped(output: string): string {
  return output.replace(/^(.+)\n(?= *([a-z]+)[ ,.\n])/gm, (whole, line: string, word: string) =>
    `${line} ${word}`.length > TRANSCRIPT_COLUMNS ? `${line} ` : whole,
  )
}

/**
 * Replaces each run of `omitted` lines, with the more deeply indented lines that continue them, by `…`. It also cuts
 * off the lines that are too wide: chronik does not wrap a path or a command, so that they can be copied.
 */
export function abridged(output: string, omitted?: RegExp): string {
  const lines: string[] = []
  let indentOfGap: number | undefined
  for (const line of output.split('\n')) {
    const indent = line.length - line.trimStart().length
    if (indentOfGap !== undefined && indent > indentOfGap) continue
    if (omitted?.test(line)) {
      if (indentOfGap === undefined) lines.push(`${' '.repeat(indent)}…`)
      indentOfGap = indent
    } else {
      indentOfGap = undefined
      lines.push(line.length > TRANSCRIPT_COLUMNS ? `${line.slice(0, TRANSCRIPT_COLUMNS - 1)}…` : line)
    }
  }
  return lines.join('\n')
}

/**
 * Removes what differs between runs: paths, seeds, numbers, how elections end, and the column widths and line wraps
 * that depend on the length of a number.
 */
export function masked(text: string): string {
  return unwrapped(text)
    .replace(/missed: it hit (n\d) as leader/, '$1 as candidate')
    .replace(/~?\/[\w./~-]+/g, 'PATH')
    .replace(/\bseed [0-9a-f]+/g, 'seed SEED')
    .replace(/\b[0-9a-f]{8}\b/g, 'CRC')
    .replace(/\d[\d,.]*( m?s\b)?/g, '0')
    .replace(/[ \t]+/g, ' ')
    .replace(/^ | $/gm, '')
    .replace(/(?:^n0 .*\n)+/gm, lines => `${lines.trimEnd().split('\n').sort().join('\n')}\n`)
}
