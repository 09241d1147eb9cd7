// The settings that generated calls change, from the names, types, defaults and documentation in DescribeConfigs.
import {BROKER, GROUP, TOPIC} from '../../../protocol/kafka/config-resources.ts'
import type {Body} from './protocol.ts'
import type {Session} from './session.ts'

export const CLIENT_METRICS = 16
export const DAY_MS = 86_400_000
/** The longest session that a broker allows by default. */
export const SESSION_MS = 1_800_000

/** The values to try, by resource type and name. */
export type ConfigValues = Map<number, Map<string, string[]>>

/** `DescribeConfigsResponse.ConfigType` */
const TYPES = ['unknown', 'boolean', 'string', 'int', 'short', 'long', 'double', 'list', 'class', 'password']

export async function configValues(session: Session): Promise<ConfigValues> {
  const describe = async (ResourceType: number, ResourceName: string): Promise<Body[]> => {
    const request = {Resources: [{ResourceType, ResourceName}], IncludeSynonyms: true, IncludeDocumentation: true}
    // A release that lacks the type of resource responds with no configs.
    return (await session.send('DescribeConfigs', request)).Results[0].Configs
  }
  const valuesBy = (configs: Body[], values: (config: Body) => string[]): Map<string, string[]> =>
    new Map(
      configs.map(config => [config.Name as string, values(config)] as const).filter(([, list]) => list.length > 0),
    )
  const ofTopics = await describe(TOPIC, '__consumer_offsets')
  const topicDefaults = new Set(ofTopics.flatMap(config => config.Synonyms.map((synonym: Body) => synonym.Name)))
  const ofBrokers = (await describe(BROKER, String(session.running[0]))).filter(config => !config.ReadOnly)
  return new Map([
    [TOPIC, valuesBy(ofTopics, config => valuesOf(config, TOPIC))],
    [GROUP, valuesBy(await describe(GROUP, 'chronik'), config => valuesOf(config, GROUP))],
    [CLIENT_METRICS, valuesBy(await describe(CLIENT_METRICS, 'chronik'), config => valuesOf(config, CLIENT_METRICS))],
    // A broker's other strings name listeners, classes and files, and can make it unreachable.
    [
      BROKER,
      valuesBy(ofBrokers, config =>
        isText(config) && !topicDefaults.has(config.Name) ? [] : valuesOf(config, BROKER),
      ),
    ],
  ])
}

function isText({ConfigType}: Body): boolean {
  return !/boolean|int|short|long|double/.test(TYPES[ConfigType])
}

/** No value makes anything expire during a run, and none lowers a limit of the broker that all sequences share. */
export function valuesOf(config: Body, resourceType: number): string[] {
  const {Name: name, Value: current, Documentation: documentation} = config
  const type = TYPES[config.ConfigType]
  if (type === 'boolean') return ['true', 'false']
  if (isText(config)) {
    const quoted = [...(documentation ?? '').matchAll(/(?:['"`]|<code>|<li>)([A-Za-z][a-zA-Z_\d]*)(?=['"`<:])/g)]
    const words = [...new Set<string>([...(current ? [current] : []), ...quoted.map(([, word]) => word)])]
    return type === 'list' ? [...words, ...(words.length > 1 ? [words.slice(0, 2).join(',')] : []), ''] : words
  }
  if (/\.ms$/.test(name)) {
    const isLong = resourceType === TOPIC || resourceType === BROKER
    if (isLong) return [DAY_MS, 7 * DAY_MS].map(String)
    return (/session\.timeout/.test(name) ? [SESSION_MS, SESSION_MS / 2] : [current, 2 * current]).map(String)
  }
  // Any other value would withdraw the promise to survive a power loss.
  if (/flush\.(interval\.)?messages$/.test(name)) return ['1']
  if (/retention\.bytes$/.test(name)) return ['-1', String(2 ** 30)]
  const number = Number(current)
  if (current === null) return []
  const larger = [current, ...(Number.isSafeInteger(2 * number) && number > 0 ? [String(2 * number)] : [])]
  if (resourceType === BROKER) return larger
  // Below the size of a stored record, lookups by timestamp fail (MAX_DECOMPRESSED_MESSAGE_BYTES_DOC in TopicConfig).
  if (name === 'max.decompressed.message.bytes') return [current, String(2 ** 20)]
  return [...new Set([...larger, ...(type === 'double' ? ['0', '0.1'] : ['1', '64', String(2 ** 20)])])]
}
