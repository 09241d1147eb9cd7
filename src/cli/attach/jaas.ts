const HEAD = /^\s*[\w.$]+\s+(?:required|requisite|sufficient|optional)\b/i
const OPTION = /\s*([\w.-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s;"']+))/gy
const ESCAPES: Readonly<Record<string, string>> = {a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v'}

/** The options of a `sasl.jaas.config`: `MODULE required name="value" …;`. Undefined: it is malformed. */
export function jaasOptions(text: string): Map<string, string> | undefined {
  if (!HEAD.test(text)) return undefined
  const options = new Map<string, string>()
  const rest = text
    .replace(HEAD, '')
    .replace(OPTION, (_, name: string, double?: string, single = '', bare?: string) => {
      options.set(name, bare ?? unescaped(double ?? single))
      return ''
    })
  return /^\s*;?\s*$/.test(rest) ? options : undefined
}

/** As in java.io.StreamTokenizer, which Kafka uses. */
function unescaped(quoted: string): string {
  return quoted.replace(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/g, (_, octal: string | undefined, letter: string) =>
    octal ? String.fromCharCode(Number.parseInt(octal, 8)) : (ESCAPES[letter] ?? letter),
  )
}
