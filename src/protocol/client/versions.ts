import * as requests from '../kafka/generated/api-versions-request.ts'
import * as responses from '../kafka/generated/api-versions-response.ts'

/** Version 0, because the start of its response has the same layout on every broker. */
export const API_VERSIONS = {
  key: 18,
  version: 0,
  flexible: requests.apiVersionsRequestFlexible,
  write: requests.writeApiVersionsRequest,
  read: responses.readApiVersionsResponse,
}

/** The request body from version 3 on. */
export const CLIENT_SOFTWARE = {clientSoftwareName: 'chronik', clientSoftwareVersion: '1'}

/** The APIs that a broker supports: key → first and last version. */
export type Versions = ReadonlyMap<number, readonly [first: number, last: number]>

export function versionsIn(response: responses.ApiVersionsResponse): Versions {
  return new Map(response.apiKeys.map(a => [a.apiKey, [a.minVersion, a.maxVersion]]))
}
