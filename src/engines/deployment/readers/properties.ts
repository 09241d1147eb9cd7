import {parseProperties} from '../../../base/java-properties.ts'
import {isOfBroker} from '../kafka-names.ts'
import {FileProblem} from '../problem.ts'
import type {Reader, Settings, Syntax} from '../reader.ts'

export const properties: Reader = {
  engine: 'kafka',
  format: 'a server.properties',
  recognises: ({documents, text}) => documents.length === 0 && [...parseProperties(text).keys()].some(isOfBroker),
  read({text, path}) {
    const settings = propertiesIn(text)
    if ('bootstrap.servers' in settings && !('log.dirs' in settings))
      throw new FileProblem("bootstrap.servers shows that it configures a client. Pass a broker's file.")
    return {groups: [{name: path, settings}], syntax: propertiesSyntax(`in ${path}`)}
  },
}

export function propertiesIn(text: string): Settings {
  const all = parseProperties(text)
  const invalid = [...all.keys()].find(name => !/^[\w.-]+$/.test(name))
  if (invalid !== undefined)
    throw new FileProblem(`"${invalid.slice(0, 40)}" is not a key. Remove that line, or render the template.`)
  return Object.fromEntries(all)
}

export function propertiesSyntax(place: string): Syntax {
  return {place, spell: (name, value) => `${name}=${value}`}
}
