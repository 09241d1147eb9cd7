// A check on every reader: searches the text for durability settings that the reader did not return.
import {DECISIVE} from './kafka-names.ts'
import type {Deployment} from './reader.ts'

/** A warning for each one, in any spelling: `a.b=1`, `KAFKA_A_B: 1`, `aB: 1`, or a name and a value on two lines. */
export function unreadSettings(text: string, {groups, topics = [], syntax}: Deployment): string[] {
  const code = text.replace(/(^|[ \t])#.*|^!.*|synonyms=\{.*/gm, '')
  return Object.keys(DECISIVE).flatMap(name => {
    const read = [...groups, ...topics].map(({settings}) => (settings[name] ?? DECISIVE[name]).trim().toLowerCase())
    const spelling = name.replaceAll('.', '').split('').join('[._-]?')
    const assignment = new RegExp(
      `(?<!topic[._])${spelling}["']?(?:\\s+value)? *[:=][ "'_]*(?:\\$\\{\\w+:?-)?(\\d+|true|false)`,
      'gi',
    )
    const unread = [...code.matchAll(assignment)].find(
      // The default of a variable need not be the value that was read.
      ([all, value]) => !read.includes(value.toLowerCase()) && !(all.includes('$') && name in groups[0].settings),
    )
    if (!unread) return []
    const line = code.slice(0, unread.index).split('\n').length
    return `Line ${line} sets ${name} to ${unread[1]}, which is not tested: it is overridden, or brokers do not read it there. They read ${syntax.spell(name, unread[1])} ${syntax.place}.`
  })
}
