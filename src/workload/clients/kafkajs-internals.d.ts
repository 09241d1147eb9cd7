/** The versions in which kafkajs asks a broker for its APIs, as texts. It tries the highest one first. */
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
