const CLAUSE_WORDS_MIN = 3
const WORDS_MAX = 12
const CHARACTERS_MAX = 100
const QUOTED = /(?<!\w)(["'`]).*?\1(?!\w)|\[.*?\]|\{.*?\}/g
const DATA = /\S*[\d\\/]\S*/g

/**
 * What stays the same in the messages of one error: the first clause that says something, with `*` for its numbers,
 * paths and quotations. `fatal: bad object 4f2a: not found` gives `fatal: bad object *`.
 */
export function errorKind(message: string): string {
  const unquoted = message
    .slice(0, 1_000)
    .trim()
    .replace(/^"(.*)"$/, '$1')
  const words: string[] = []
  for (const clause of unquoted.replace(QUOTED, '*').split(/:\s+/)) {
    if (words.filter(word => word !== '*').length >= CLAUSE_WORDS_MIN) break
    if (words.length > 0) words[words.length - 1] += ':'
    words.push(...clause.replace(DATA, '*').split(/\s+/))
  }
  const kind = words.join(' ').replace(/\*( \*)+/g, '*')
  return kind.split(' ').slice(0, WORDS_MAX).join(' ').slice(0, CHARACTERS_MAX)
}
