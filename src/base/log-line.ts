// Reads one line of a logger: as text, as JSON or as logfmt.

/** The time at the beginning of a line, with any level, process id or date that precedes the time. */
const TIME =
  /^(?:[^a-z]|\b(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\b){0,40}?\d\d:\d\d:\d\d[.,\d]*(?:Z|[+-]\d\d:?\d\d| UTC)?\]?[\s:|-]*/
/** The level, or the thread and the place of glog. */
const LEVEL = /^(?:\[?(?:FATAL|FTL|PANIC|CRITICAL|ERROR|ERR|SEVERE)\b\]?[\s:|-]*|[CE] \| |\d+ \S+:\d+\] )/

/** The message without its time and level. */
export function loggedMessage(line: string): string {
  if (!isStructured(line)) return line.replace(TIME, '').replace(LEVEL, '') || line
  return [fieldOf(line, 'msg|message'), fieldOf(line, 'error|err')].filter(Boolean).join(': ')
}

/** Has a logger written the line as JSON or as logfmt? */
export function isStructured(line: string): boolean {
  return fieldOf(line, 'msg|message') !== undefined && fieldOf(line, 'level|severity|time|ts') !== undefined
}

/** The lines of the stack that a structured logger has added. */
export function loggedStack(line: string): string[] {
  return fieldOf(line, 'stacktrace|stack')?.split('\n') ?? []
}

/** Finds one field without parsing the whole line, because the line may be cut short. */
function fieldOf(line: string, names: string): string | undefined {
  const field = new RegExp(`(?:"(?:${names})": ?|(?:^| )(?:${names})=)(?:("(?:[^"\\\\]|\\\\.)*")|([^\\s",{}]+))`)
  const [, quoted, bare] = field.exec(line) ?? []
  try {
    return quoted ? JSON.parse(quoted) : bare
  } catch {
    return quoted.slice(1, -1)
  }
}
