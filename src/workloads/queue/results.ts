import * as z from 'zod/mini'

const natural = z.int().check(z.minimum(0))
const flag = z.optional(z.boolean())
const deliveries = z.array(z.object({value: z.string(), receipt: z.string(), attempt: z.optional(natural)}))

/** The schemas of what a `QueueClient` returns. */
export const RESULTS = {
  kinds: z.array(z.string()).check(z.minLength(1)),
  create: z.object({
    redeliveryMs: natural,
    acknowledgementIsFinal: flag,
    receiptsArePortable: flag,
    deliveryLimit: z.optional(natural),
  }),
  receive: deliveries,
  listen: deliveries,
  acknowledge: z.object({confirmed: z.boolean()}),
  status: z.object({backlog: z.number(), leader: z.optional(natural)}),
}
