// Updates the schemas from which `verify restart` generates NATS's calls.
// Usage: node scripts/nats-schemas.mjs DIR, where DIR is a checkout of github.com/nats-io/jsm.go.
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'

const REQUESTS = [
  'stream_create',
  'stream_purge',
  'stream_msg_delete',
  'consumer_create',
  'consumer_pause',
  'consumer_reset',
]
const [checkout] = process.argv.slice(2)
if (!checkout) throw new Error('Usage: node scripts/nats-schemas.mjs DIR')

// Keeps what says which values are valid, and merges `allOf`.
function reduced(schema) {
  const parts = [...(schema.allOf ?? []).map(reduced), schema]
  const properties = Object.assign({}, ...parts.slice(0, -1).map(part => part.properties))
  for (const [name, one] of Object.entries(schema.properties ?? {})) properties[name] = reduced(one)
  // The server fills in a required field that has a default.
  const required = parts.flatMap(part => part.required ?? []).filter(name => !properties[name]?.hasDefault)
  return {
    type: [schema.type].flat()[0],
    enum: schema.enum,
    format: /^nanoseconds/.test(schema.$comment) ? 'nanoseconds' : schema.format,
    minimum: Math.abs(schema.minimum) < 1e9 ? schema.minimum : undefined,
    hasDefault: schema.default === undefined ? undefined : true,
    items: schema.items && reduced(schema.items),
    properties: Object.keys(properties).length > 0 ? properties : undefined,
    required: required.length > 0 ? required : undefined,
  }
}

const schemas = REQUESTS.map(name => {
  const file = join(checkout, 'schemas/jetstream/api/v1', `${name}_request.json`)
  return [name, reduced(JSON.parse(readFileSync(file, 'utf8')))]
})
const text = JSON.stringify(Object.fromEntries(schemas), (key, value) => (key === 'hasDefault' ? undefined : value))
writeFileSync(new URL('../src/engines/nats/calls/schemas.json', import.meta.url), `${text}\n`)
