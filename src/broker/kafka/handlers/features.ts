import {KafkaError} from '../../../formats/kafka/errors.ts'
import type {ApiVersionsResponseInit} from '../../../formats/kafka/generated/api-versions-response.ts'
import * as requests from '../../../formats/kafka/generated/update-features-request.ts'
import * as responses from '../../../formats/kafka/generated/update-features-response.ts'
import {api} from '../api.ts'

/** The one feature: the consumer group protocol is in force. */
const FEATURE = 'group.version'
const LEVEL = 1

/** For an answer to ApiVersions. KIP-1022: before version 4, no feature could be told that may be off. */
export function featuresOf(version: number): ApiVersionsResponseInit {
  return {
    supportedFeatures: version < 4 ? [] : [{name: FEATURE, minVersion: 0, maxVersion: LEVEL}],
    finalizedFeatures: [{name: FEATURE, minVersionLevel: LEVEL, maxVersionLevel: LEVEL}],
    finalizedFeaturesEpoch: 0,
  }
}

/** KIP-584. Features are at their highest levels and stay there: a request for any other is refused as a whole. */
export const updateFeatures = api<requests.UpdateFeaturesRequest, responses.UpdateFeaturesResponseInit>({
  key: 57,
  name: 'UpdateFeatures',
  versions: requests.updateFeaturesRequestVersions,
  flexible: requests.updateFeaturesRequestFlexible,
  read: requests.readUpdateFeaturesRequest,
  write: responses.writeUpdateFeaturesResponse,
  async answer({featureUpdates}) {
    const levelOf = (feature: string): number => (feature === FEATURE ? LEVEL : 0)
    const other = featureUpdates.find(u => u.maxVersionLevel !== levelOf(u.feature))
    if (!other) return {errorMessage: null, results: featureUpdates.map(({feature}) => ({feature, errorMessage: null}))}
    const errorMessage = `${other.feature.slice(0, 100)} stays at level ${levelOf(other.feature)} on this broker`
    return {errorCode: KafkaError.INVALID_UPDATE_VERSION, errorMessage}
  },
})
