// Shortens demangled names of C, C++ and Rust.
import type {Demangled} from './reader.ts'

/** Its brackets are not a pair. */
const OPERATOR = /\boperator ?(\(\)|<=>|<<=?|>>=?|->\*?|<=?|>=?)/y

export function shortName({name, language}: Demangled): string {
  if (language === 'rust') return shortRustName(name)
  const plain = name.replaceAll('(anonymous namespace)::', '').replace(/ ?\[(abi:|clone )[^\]]*\]/g, '')
  // GCC names the copies of a function like `save.part.0`.
  return withoutArguments(plain).replace(/ const(?=::|$)|\.(cold|part|isra|constprop|lto_priv|llvm)\b.*/g, '') || name
}

/** `<db::Log<T> as core::ops::Drop>::drop` becomes `db::Log::drop`. */
function shortRustName(name: string): string {
  const type = /^<(?:[&*]|mut |const |dyn )*([\w:]+)/.exec(name)?.[1] ?? ''
  // The methods that one module adds to a type of another.
  const plain = name.replace(/<impl (?:[^<>]*? for )?(?:\w+::)*(\w+)>/, '$1')
  return (type + withoutArguments(plain))
    .replace(/:{3,}/g, '::')
    .replace(/^::|::$/g, '')
    .replace(/\{\{closure\}\}|\{closure#\d+\}/g, '{closure}')
}

/** Removes what stands in angle brackets or in parentheses. */
function withoutArguments(name: string): string {
  let result = ''
  let depth = 0
  for (let at = 0; at < name.length; ) {
    OPERATOR.lastIndex = at
    const token = OPERATOR.exec(name)?.[0] ?? (name.startsWith('->', at) ? '->' : name[at])
    if (token === '<' || token === '(') depth++
    else if (token === '>' || token === ')') depth = Math.max(0, depth - 1)
    else if (depth === 0) result += token
    at += token.length
  }
  return result.trim()
}
