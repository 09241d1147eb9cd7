// Schemas for the fields that several actions share. Labs show these messages.
import * as z from 'zod/mini'
import {SELECTOR_ROLES} from '../../base/contracts/action.ts'

const TEXT_MAX = 2_000
const NODES_MAX = 10_000
/** Timers take no more: they fire at once instead. */
export const MS_MAX = 2_147_483_647

export const integer = (min: number, max = Number.MAX_SAFE_INTEGER): z.ZodMiniNumber =>
  z.int('must be an integer').check(z.gte(min, `must be at least ${min}`), z.lte(max, `must be at most ${max}`))
export const matching = (pattern: RegExp): z.ZodMiniString => z.string().check(z.regex(pattern))

export const text = z.string('must be a string').check(z.maxLength(TEXT_MAX, 'is too long'))
export const maybeText = z.optional(text)
export const maybeFlag = z.optional(z.boolean('must be true or false'))
export const maybeMs = z.optional(integer(0, MS_MAX))
export const node = integer(1, NODES_MAX)
export const nodes = z.array(node).check(z.maxLength(NODES_MAX))
export const nodeGroups = z.array(nodes).check(z.maxLength(NODES_MAX))
export const directedLinks = z.array(z.tuple([node, node])).check(z.minLength(1), z.maxLength(NODES_MAX))
export const who = z.union(
  [z.strictObject({nodes, group: maybeText}), z.strictObject({role: z.enum(SELECTOR_ROLES), group: maybeText})],
  'must be a selector, such as {nodes: [1, 2]} or {role: "leader"}',
)
export const maybeWho = z.optional(who)

/** The `fields` of a definition, for `z.strictObject`. */
export function shapeOf(fields: object): Record<string, z.ZodMiniType> {
  return fields as Record<string, z.ZodMiniType>
}
