import type * as responses from '../kafka/generated/api-versions-response.ts'
import * as ApiVersions from '../kafka/generated/apis/api-versions.ts'

/** Version 0, because the start of its response has the same layout on every broker. */
export const API_VERSIONS = {...ApiVersions.client, version: 0}

/** The request body from version 3 on. */
export const CLIENT_SOFTWARE = {clientSoftwareName: 'chronik', clientSoftwareVersion: '1'}

/** The APIs that a broker supports: key → first and last version. */
export type Versions = ReadonlyMap<number, readonly [first: number, last: number]>

export function versionsIn(response: responses.ApiVersionsResponse): Versions {
  return new Map(response.apiKeys.map(a => [a.apiKey, [a.minVersion, a.maxVersion]]))
}
