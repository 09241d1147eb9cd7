// Completes the names and the flags of commands on the `:` line.

/** The flags of each command, by its name: `{'wal dump': ['--tail', …]}`. */
export type CommandFlags = Readonly<Record<string, readonly string[]>>

/** The words that can take the place of the last word of a line, in alphabetical order. */
export function candidatesFor(line: string, commands: CommandFlags): string[] {
  const typed = line.replace(/^\s*(chronik\s+)?/, '').split(/\s+/)
  const last = typed.pop() ?? ''
  const names = Object.keys(commands).map(name => name.split(' '))
  const startsWith = (words: readonly string[], start: readonly string[]): boolean =>
    start.every((word, at) => word === words[at])
  const [command] = names.filter(name => startsWith(typed, name)).sort((a, b) => b.length - a.length)
  const nextWords = names.flatMap(name => (startsWith(name, typed) ? (name.at(typed.length) ?? []) : []))
  const flags = command && (last.startsWith('-') || nextWords.length === 0) ? commands[command.join(' ')] : []
  return [...new Set([...nextWords, ...flags])].filter(word => word.startsWith(last) && !typed.includes(word)).sort()
}

/** Extends the last word as far as all candidates agree. A space follows a word that is complete. */
export function completed(line: string, commands: CommandFlags): string {
  const [first, ...others] = candidatesFor(line, commands)
  if (first === undefined) return line
  const differsAt = [...first].findIndex((letter, at) => others.some(other => other[at] !== letter))
  const word = others.length === 0 ? `${first} ` : first.slice(0, differsAt < 0 ? undefined : differsAt)
  return line.replace(/\S*$/, () => word)
}
