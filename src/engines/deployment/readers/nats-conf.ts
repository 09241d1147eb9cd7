import type {Reader} from '../reader.ts'
import {looksLikeYaml} from '../yaml.ts'
import {type Block, parseNatsConf} from './nats-parser.ts'

const NATS_OPTION =
  /(^|\{)[ \t]*"?((jetstream|server_name|listen|http_port|include)"?[ \t:={\n]|(cluster|authorization|accounts|leafnodes)"?[\s:=]*\{)/im
/** No option that chronik applies is deeper than `jetstream.limits.NAME`. */
const DEPTH = 3

export const natsConf: Reader = {
  engine: 'nats',
  format: 'a nats-server.conf',
  // JSON is valid in this format too, and NATS's Helm chart generates it.
  recognises: ({text}) => NATS_OPTION.test(text) && (!looksLikeYaml(text) || /^\s*\{.*"jetstream"\s*:/s.test(text)),
  read(source) {
    const entries = flattened(parseNatsConf(source), []).map(([name, value]) =>
      /^jetstream\.sync(_interval)?$/.test(name)
        ? ['jetstream.sync_interval', value.replace(/^always$/i, 'always')]
        : [name, value],
    )
    return {
      groups: [{name: source.path, settings: Object.fromEntries(entries)}],
      syntax: {
        place: `in the jetstream block of ${source.path}`,
        spell: (name, value) => `${name.replace('jetstream.', '')}: ${value}`,
      },
    }
  },
}

/** Names are joined with dots, and lists with commas. */
function flattened(block: Block, path: string[]): Array<[name: string, value: string]> {
  return [...block].flatMap(([key, value]): Array<[string, string]> => {
    const names = [...path, key.toLowerCase()]
    if (value instanceof Map && value.size > 0 && names.length < DEPTH) return flattened(value, names)
    const texts = [value].flat().filter(item => typeof item === 'string')
    return [[names.join('.'), texts.join(',')]]
  })
}
