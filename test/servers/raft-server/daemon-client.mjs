// Asks a daemon to run a command, as `docker compose up` does. It forwards SIGTERM, and cannot forward SIGKILL.
import {connect} from 'node:net'

const [socket, ...command] = process.argv.slice(2)
const daemon = connect(socket).resume()
daemon.on('close', () => process.exit())
daemon.write(`${JSON.stringify(command)}\n`)
process.on('SIGTERM', () => daemon.write('stop\n'))
