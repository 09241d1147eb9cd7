// A NATS client without dependencies, for the script of a finding.
import type {StandaloneScript} from '../../api.ts'
import {STREAMS} from './arguments.ts'

const prelude = String.raw`const net = process.getBuiltinModule('node:net')
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms))
const inboxes = new Map()
let socket

async function connect() {
  socket?.destroy()
  socket = net.connect(port, host).setEncoding('latin1')
  await new Promise((resolve, reject) => socket.once('data', resolve).on('error', reject))
  let input = ''
  socket.on('data', chunk => {
    input += chunk
    for (let end; (end = input.indexOf('\r\n')) >= 0; ) {
      const [verb, , inbox, ...rest] = input.slice(0, end).split(/ +/)
      const size = /MSG$/.test(verb) ? Number(rest.pop()) + 2 : 0
      if (input.length < end + 2 + size) return
      const headerSize = verb === 'HMSG' ? Number(rest.pop()) : 0
      if (verb === 'PING') socket.write('PONG\r\n')
      if (size > 0) inboxes.get(inbox)?.({reply: rest[0], body: input.slice(end + 2 + headerSize, end + size)})
      input = input.slice(end + 2 + size)
    }
  })
  socket.write('CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n')
  const {type, error} = await api('STREAM.NAMES')
  if (!type || error) throw new Error('JetStream is not ready')
}

// Resolves with the responses, after a number of them or a timeout.
function send(subject, body, headers = {}, count = 1, ms = 3000) {
  const id = crypto.randomUUID()
  const lines = Object.entries(headers).map(([name, value]) => name + ': ' + value + '\r\n')
  const head = lines.length > 0 ? 'NATS/1.0\r\n' + lines.join('') + '\r\n' : ''
  const words = head ? ['HPUB', subject, id, head.length, head.length + body.length] : ['PUB', subject, id, body.length]
  socket.write(['SUB ' + id + ' ' + id, words.join(' '), head + body, ''].join('\r\n'))
  const responses = []
  return new Promise(resolve => {
    inboxes.set(id, response => responses.push(response) === count && resolve(responses))
    setTimeout(resolve, ms, responses)
  })
}

const json = ([response]) => JSON.parse(response?.body || '{}')
const api = (subject, body) => send('$JS.API.' + subject, body ? JSON.stringify(body) : '').then(json)
const publish = (subject, size, headers) => send(subject, 'x'.repeat(size), headers).then(json)

async function updateStream(stream, changes) {
  await api('STREAM.UPDATE.' + stream, {...(await api('STREAM.INFO.' + stream)).config, ...changes})
}

async function putConsumer(stream, name, changes) {
  const {config} = await api('CONSUMER.INFO.' + stream + '.' + name)
  await api('CONSUMER.CREATE.' + stream + '.' + name, {stream_name: stream, config: {...config, ...changes}})
}

async function pull(consumer, request, acks) {
  const body = JSON.stringify({...request, no_wait: true})
  const messages = await send('$JS.API.CONSUMER.MSG.NEXT.' + consumer, body, {}, request.batch, 500)
  for (const [at, {reply}] of messages.entries()) if (reply && acks[at]) await send(reply, acks[at], {}, 1, 500)
}

async function readStream(stream) {
  const {error, sources = [], ...info} = await api('STREAM.INFO.' + stream, {deleted_details: true, subjects_filter: '>'})
  if (error) return error.code === 404 ? undefined : {error: error.description}
  const byName = list => Object.fromEntries(list.map(one => [one.name, one]))
  const read = async query => {
    const {message, error} = await api('STREAM.MSG.GET.' + stream, query)
    return message ? [message.seq, message.subject, message.time].join(' ') : error.code === 404 ? undefined : error.description
  }
  const messages = {}
  const last_by_subject = {}
  const from = Math.max(1, info.state.first_seq - 1)
  for (let seq = from; seq <= Math.min(from + 150, info.state.last_seq + 1); seq++) messages[seq] = await read({seq})
  for (const subject in info.state.subjects) last_by_subject[subject] = await read({last_by_subj: subject})
  const {consumers = []} = await api('CONSUMER.LIST.' + stream)
  return {...info, sources: byName(sources), messages, last_by_subject, consumers: byName(consumers)}
}`

export const SCRIPT: StandaloneScript = {
  prelude,
  state: ({name}) => `{${STREAMS.map(letter => `${letter}: await readStream('${name}${letter}')`).join(', ')}}`,
}
