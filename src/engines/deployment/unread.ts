// A check on every reader: searches the text for durability settings that the reader did not return.
import {DECISIVE} from './kafka-names.ts'
import type {Deployment} from './reader.ts'
import type {Source} from './source.ts'

/** Searches the user's file, and all that it refers to. */
export function unreadSettings(source: Source, deployment: Deployment): string[] {
  const {merged = []} = deployment
  return source.files.flatMap(file => {
    // A later Compose file is meant to override an earlier one, and is searched itself.
    const later = merged.includes(file) ? merged.slice(merged.lastIndexOf(file) + 1) : []
    const names = Object.keys(DECISIVE).filter(name => !later.some(({text}) => mentions(text, name)))
    return unreadIn(file.text, file === source ? '' : ` of ${file.path}`, names, deployment)
  })
}

/** A durability setting that a script mentions, in any spelling. */
export function decisiveNameIn(script: string): string | undefined {
  return Object.keys(DECISIVE).find(name => mentions(script, name))
}

function mentions(text: string, name: string): boolean {
  return new RegExp(spellingsOf(name), 'i').test(withoutComments(text))
}

function withoutComments(text: string): string {
  return text.replace(/(^|[ \t])#.*|^!.*|synonyms=\{.*/gm, '')
}

function spellingsOf(name: string): string {
  return name.replaceAll('.', '').split('').join('[._-]?')
}

/** A warning for each one, in any spelling: `a.b=1`, `KAFKA_A_B: 1`, `aB: 1`, or a name and a value on two lines. */
function unreadIn(
  text: string,
  ofFile: string,
  names: readonly string[],
  {groups, topics = [], syntax}: Deployment,
): string[] {
  const code = withoutComments(text)
  return names.flatMap(name => {
    const read = [...groups, ...topics].map(({settings}) => (settings[name] ?? DECISIVE[name]).trim().toLowerCase())
    const assignment = new RegExp(
      `(?<!topic[._])${spellingsOf(name)}["']?(?:\\s+value)? *[:=][ "'_]*(?:\\$\\{\\w+:?-)?(\\d+|true|false)`,
      'gi',
    )
    const unread = [...code.matchAll(assignment)].find(
      // The default of a variable need not be the value that was read.
      ([all, value]) => !read.includes(value.toLowerCase()) && !(all.includes('$') && name in groups[0].settings),
    )
    if (!unread) return []
    const line = code.slice(0, unread.index).split('\n').length
    return `Line ${line}${ofFile} sets ${name} to ${unread[1]}, which is not tested: it is overridden, or brokers do not read it there. If it is meant to apply, set ${syntax.spell(name, unread[1])} ${syntax.place}.`
  })
}
