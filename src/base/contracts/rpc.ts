/** Largest line of any JSON-line protocol, in bytes. */
export const LINE_BYTES_MAX = 1_048_576

/** The largest line that a client accepts. A response, such as a snapshot of many groups, may exceed a request. */
export const RESPONSE_BYTES_MAX = 16 * LINE_BYTES_MAX

/** Version of the supervisor's protocol. `hello` and `shutdown` never change. */
export const SUPERVISOR_PROTOCOL = 5
