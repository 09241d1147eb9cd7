// A mock broker with one Raft node and an HTTP interface. It starts a new term, and elects itself, at every start.
import {createSocket} from 'node:dgram'
import {appendFileSync, existsSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'

const {id, dir, client, status} = JSON.parse(readFileSync(process.argv[2], 'utf8'))
process.chdir(dir)
const stored = JSON.parse(readFileSync('hardstate.json', 'utf8'))
const term = process.env.FORGETS_TERM && stored.vote ? 1 : stored.term + 1
writeFileSync('hardstate.new', JSON.stringify({term, vote: id}), {flush: true})
renameSync('hardstate.new', 'hardstate.json')
const lines = existsSync('log') ? readFileSync('log', 'utf8').split('\n').slice(0, -1) : []
const logs = new Map()
const valuesOf = log => logs.get(log) ?? logs.set(log, []).get(log)
for (const {log, value} of lines.map(line => JSON.parse(line))) valuesOf(log).push(value)
let lastIndex = lines.length

function serve(port, respond) {
  createServer((request, response) =>
    response.end(JSON.stringify(respond(new URL(request.url, 'http://localhost')))),
  ).listen(port, '127.0.0.1')
}

// As a gossip protocol does.
createSocket('udp4').bind(status, '127.0.0.1')
serve(status, () => ({role: 'leader', term, vote: id, commit: lastIndex, lastIndex}))
serve(client, ({pathname: log, searchParams}) => {
  const values = valuesOf(log)
  const value = searchParams.get('append')
  if (value === null) {
    const from = Number(searchParams.get('from'))
    return {records: values.slice(from).map((value, i) => ({offset: from + i, value})), end: values.length}
  }
  appendFileSync('log', `${JSON.stringify({index: ++lastIndex, term, log, value})}\n`, {flush: true})
  return {offset: values.push(value) - 1}
})
