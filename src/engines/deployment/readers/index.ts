import {DESCRIBE_INSTEAD, FileProblem} from '../problem.ts'
import type {Reader} from '../reader.ts'
import type {Source} from '../source.ts'
import {bitnamiChart} from './bitnami-chart.ts'
import {compose} from './compose.ts'
import {envFile} from './env-file.ts'
import {foreignFormat, isEtcdConfiguration} from './foreign.ts'
import {kafkaConfigs} from './kafka-configs.ts'
import {natsConf} from './nats-conf.ts'
import {properties} from './properties.ts'
import {strimzi} from './strimzi.ts'

/** The first that recognises a file reads it. */
const READERS: readonly Reader[] = [kafkaConfigs, natsConf, compose, strimzi, bitnamiChart, envFile, properties]

/** A refusal offers the formats of `engine`, or all if the user has named none. */
export function readerOf(source: Source, engine?: string): Reader {
  const formats = READERS.filter(one => one !== kafkaConfigs && (engine ?? one.engine) === one.engine)
  const mayBeKafka = engine !== natsConf.engine
  const offer = `Pass ${formats.map(one => one.format).join(', ')}${mayBeKafka ? `, or ${DESCRIBE_INSTEAD}` : ''}.`
  // Pasted output may begin with the command that printed it.
  const foreign = kafkaConfigs.recognises(source) ? undefined : foreignFormat(source)
  if (foreign?.adviceForKafka) throw new FileProblem(`${foreign.cause} ${mayBeKafka ? foreign.adviceForKafka : offer}`)
  if (foreign) throw new FileProblem(foreign.cause)
  const reader = READERS.find(one => one.recognises(source))
  if (reader) return reader
  if (isEtcdConfiguration(source))
    throw new FileProblem(
      'it configures etcd, whose files chronik does not read. Use --engine etcd with --set NAME=VALUE.',
    )
  throw new FileProblem(`${whyUnknown(source, mayBeKafka)}. ${offer}`)
}

function whyUnknown({documents}: Source, mayBeKafka: boolean): string {
  const kinds = new Set(documents.flatMap(document => document.at('kind').text ?? []))
  if (kinds.size > 0)
    return `it has Kubernetes resources (${[...kinds].join(', ')})${mayBeKafka ? ', but none of Strimzi' : ''}`
  if (documents.length > 0)
    return `it is YAML or JSON of an unknown kind, such as the values of ${mayBeKafka ? 'another' : 'a'} Helm chart`
  return 'it has no broker settings in a known format'
}
