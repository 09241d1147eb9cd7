// Generates and simplifies the arguments of a call, by their schema.

import {type ArgumentSchema, type Json, SCOPE} from '../../base/contracts/generated-calls.ts'
import {chance, oneOf, type Random} from '../../base/random.ts'
import {sameJson} from '../../base/same-json.ts'

/** An `expiring` value is wrapped in an object with this key, so that a stored case shows that it needs a wait. */
const EXPIRING = '$expiring'
const SMALL_INTEGERS = [0, 1, 1, 2, 2, 3, 5, 20]

export type Path = ReadonlyArray<string | number>
type JsonObject = Readonly<Record<string, Json | undefined>>

export interface Style {
  random: Random
  /** About how many options an object gets. */
  options: number
  hasTimers: boolean
}

/** One way to make arguments simpler. Without `value`, it removes the option or item. */
export interface Simplification {
  path: Path
  value?: Json
  /** What is there now. Equal for arguments that probably have the same effect. */
  feature: string
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function generate(schema: ArgumentSchema, style: Style): Json {
  const {random} = style
  if (schema.expiring && style.hasTimers && chance(random, 0.6)) return {[EXPIRING]: oneOf(random, schema.expiring)}
  if (schema.enum) return oneOf(random, schema.enum)
  if (schema.oneOf) return generate(oneOf(random, schema.oneOf), style)
  switch (schema.type) {
    case 'boolean':
      return chance(random, 0.8)
    case 'string':
      return oneOf(random, ['a', 'b', 'c'])
    case 'integer':
      return oneOf(random, integersOf(schema))
    case 'array': {
      const {items = {}, minItems = 1, maxItems = Math.max(2, minItems)} = schema
      return Array.from({length: minItems + random.below(maxItems - minItems + 1)}, () => generate(items, style))
    }
    default:
      return generateObject(schema, style)
  }
}

function generateObject({properties = {}, required = []}: ArgumentSchema, style: Style): Json {
  const all = Object.entries(properties)
  const usual = Math.min(0.5, style.options / all.filter(([name]) => !required.includes(name)).length)
  const chosen = all.filter(
    ([name, {probability = usual}]) => required.includes(name) || chance(style.random, probability),
  )
  return Object.fromEntries(chosen.map(([name, one]) => [name, generate(one, style)]))
}

/** The simplest comes first. */
function integersOf({minimum, maximum}: ArgumentSchema): number[] {
  const small = SMALL_INTEGERS.filter(n => n >= (minimum ?? 0) && n <= (maximum ?? Infinity))
  return [...small, ...[minimum, maximum].filter(limit => limit !== undefined)]
}

export function simplificationsOf(schema: ArgumentSchema, value: Json, path: Path = []): Simplification[] {
  const name = path.filter(key => typeof key === 'string').join('.')
  if (isObject(value) && EXPIRING in value)
    return schema.enum ? [{path, value: schema.enum[0], feature: `${name} expires`}] : []
  if (schema.oneOf && !schema.enum) {
    const branch = schema.oneOf.find(one => fits(one, value))
    return branch ? simplificationsOf(branch, value, path) : []
  }
  const simplest = schema.enum ? schema.enum[0] : schema.type === 'integer' ? integersOf(schema)[0] : undefined
  if (simplest !== undefined) {
    const isWord = typeof value === 'string' && !value.includes(SCOPE)
    return sameJson(simplest, value) ? [] : [{path, value: simplest, feature: `${name}=${isWord ? value : '*'}`}]
  }
  if (Array.isArray(value)) {
    const last = {path: [...path, value.length - 1], feature: `${name} has several`}
    const inner = value.flatMap((item, at) => simplificationsOf(schema.items ?? {}, item, [...path, at]))
    return [...(value.length > (schema.minItems ?? 1) ? [last] : []), ...inner]
  }
  return Object.entries(isObject(value) ? value : {}).flatMap(([key, field]) => [
    ...(schema.required?.includes(key) ? [] : [{path: [...path, key], feature: name ? `${name}.${key}` : key}]),
    ...simplificationsOf(schema.properties?.[key] ?? {}, field ?? null, [...path, key]),
  ])
}

function fits({enum: values, type = 'object', properties = {}, required = []}: ArgumentSchema, value: Json): boolean {
  if (values) return values.some(one => sameJson(one, value))
  if (Array.isArray(value)) return type === 'array'
  if (!isObject(value)) return typeof value === (type === 'integer' ? 'number' : type)
  // Alternatives with the same fields differ in a constant, such as the name of a setting.
  const isKnown = ([key, field = null]: [string, Json | undefined]): boolean =>
    key in properties && (properties[key].enum?.length !== 1 || !required.includes(key) || fits(properties[key], field))
  return type === 'object' && required.every(key => key in value) && Object.entries(value).every(isKnown)
}

/** It changes nothing if the path is gone. */
export function simplified(args: Json, {path: [key, ...rest], value}: Pick<Simplification, 'path' | 'value'>): Json {
  if (key === undefined) return value ?? null
  const isRemoved = rest.length === 0 && value === undefined
  const change = (field: Json): Json[] => (isRemoved ? [] : [simplified(field, {path: rest, value})])
  if (Array.isArray(args)) return args.flatMap((item, at) => (at === key ? change(item) : [item]))
  if (!isObject(args)) return args
  const fields = Object.entries(args) as Array<[string, Json]>
  return Object.fromEntries(
    fields.flatMap(([name, one]) => (name === key ? change(one) : [one]).map(now => [name, now])),
  )
}

export function hasTimer(args: Json): boolean {
  return JSON.stringify(args).includes(`"${EXPIRING}":`)
}

/** The arguments as the call gets them. */
export function resolved(args: Json, scope: string): Json {
  return JSON.parse(JSON.stringify(args).replaceAll(SCOPE, scope), (_, value: Json) =>
    isObject(value) && EXPIRING in value ? value[EXPIRING] : value,
  )
}
