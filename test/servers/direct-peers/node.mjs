// node.mjs CLIENT PEER GOSSIP OTHER: keeps sending to the port OTHER, and prints what happens to that connection.
import {createSocket} from 'node:dgram'
import {connect, createServer} from 'node:net'

const [client, peer, gossip, other] = process.argv.slice(2).map(Number)
const ignore = () => undefined

function dial() {
  const socket = connect(other, '127.0.0.1').on('error', ignore)
  const sending = setInterval(() => socket.write('.'), 10)
  socket.once('data', () => console.log('answered'))
  socket.on('close', () => {
    clearInterval(sending)
    if (socket.bytesRead > 0) console.log('closed')
    else setTimeout(dial, 50)
  })
}

createSocket('udp4').bind(gossip, '127.0.0.1')
for (const port of [peer, client])
  createServer(socket => socket.on('error', ignore).pipe(socket)).listen(port, '127.0.0.1')
dial()
