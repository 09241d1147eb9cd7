/** The ApiVersions versions that kafkajs tries, highest first, as strings. */
declare module 'kafkajs/src/protocol/requests/apiVersions/index.js' {
  const apiVersions: {versions: string[]}
  export default apiVersions
}

/** The requests of one connection. `pending` are those that may not be sent yet. */
declare module 'kafkajs/src/network/requestQueue/index.js' {
  export default class RequestQueue {
    pending: unknown[]
    scheduleCheckPendingRequests(): void
  }
}
