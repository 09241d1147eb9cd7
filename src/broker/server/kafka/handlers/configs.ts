import {BROKER, GROUP, TOPIC} from '../../../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as requests from '../../../../protocol/kafka/generated/describe-configs-request.ts'
import * as responses from '../../../../protocol/kafka/generated/describe-configs-response.ts'
import * as listRequests from '../../../../protocol/kafka/generated/list-config-resources-request.ts'
import * as listResponses from '../../../../protocol/kafka/generated/list-config-resources-response.ts'
import type {Backend} from '../../backend.ts'
import {api} from '../api.ts'
import type {DescribedConfig} from '../configs/described.ts'
import {resourceOf} from '../configs/resources.ts'

export const describeConfigs = api<requests.DescribeConfigsRequest, responses.DescribeConfigsResponseInit>({
  key: 32,
  name: 'DescribeConfigs',
  versions: requests.describeConfigsRequestVersions,
  flexible: requests.describeConfigsRequestFlexible,
  read: requests.readDescribeConfigsRequest,
  write: responses.writeDescribeConfigsResponse,
  async respond(request, {backend}) {
    // They may just have been changed on another node.
    await backend.metadata.caughtUp()
    return {
      results: request.resources.map(({resourceType, resourceName, configurationKeys}) => {
        const found = configsOf(backend, resourceType, resourceName)
        if ('errorCode' in found) return {resourceType, resourceName, ...found}
        // Clients that want everything leave the names out, or give none.
        const named = configurationKeys && configurationKeys.length > 0 ? new Set(configurationKeys) : undefined
        return {
          resourceType,
          resourceName,
          configs: found
            .filter(c => !named || named.has(c.name))
            .map(({documentation, name, readOnly = false, source, synonyms, type, value}) => ({
              name,
              value,
              readOnly,
              isSensitive: value === null,
              configSource: source,
              synonyms: request.includeSynonyms ? synonyms : [],
              configType: type,
              documentation: request.includeDocumentation ? documentation : null,
            })),
        }
      }),
    }
  },
})

function configsOf(
  backend: Backend,
  type: number,
  name: string,
): DescribedConfig[] | {errorCode: number; errorMessage: string} {
  if (type === BROKER && name !== '' && name !== String(backend.node))
    return {errorCode: KafkaError.INVALID_REQUEST, errorMessage: `this is node ${backend.node}: ask the node itself`}
  const resource = resourceOf(backend, type, name)
  return 'error' in resource ? {errorCode: resource.error, errorMessage: resource.message ?? ''} : resource.shown()
}

/** Version 0 asks for the resources of client metrics alone (KIP-714), which do not exist here. */
const OF_ALL_TYPES = 1

export const listConfigResources = api<
  listRequests.ListConfigResourcesRequest,
  listResponses.ListConfigResourcesResponseInit
>({
  key: 74,
  name: 'ListConfigResources',
  versions: listRequests.listConfigResourcesRequestVersions,
  flexible: listRequests.listConfigResourcesRequestFlexible,
  read: listRequests.readListConfigResourcesRequest,
  write: listResponses.writeListConfigResourcesResponse,
  async respond({resourceTypes}, {backend, version}) {
    if (version < OF_ALL_TYPES) return {configResources: []}
    const wanted = (type: number): boolean => resourceTypes.length === 0 || resourceTypes.includes(type)
    const topics = wanted(TOPIC) ? [...backend.metadata.topics()].map(t => t.name) : []
    const brokers = wanted(BROKER) ? backend.metadata.brokers().map(b => String(b.node)) : []
    const groups = wanted(GROUP) ? backend.configs.names('group') : []
    return {
      configResources: [
        ...topics.map(resourceName => ({resourceName, resourceType: TOPIC})),
        ...brokers.map(resourceName => ({resourceName, resourceType: BROKER})),
        ...groups.map(resourceName => ({resourceName, resourceType: GROUP})),
      ],
    }
  },
})
