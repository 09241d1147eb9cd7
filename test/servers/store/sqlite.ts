// chronik verify crash-points --engine ./sqlite.ts --set synchronous=EXTRA|OFF --set journal_mode=DELETE|WAL
import {execFileSync} from 'node:child_process'
import {defineEngine} from 'chronik/engine'
import {httpClient} from './client.ts'

// A version manager's wrapper script would take longer to start than the server.
const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], {encoding: 'utf8'}).trim()

export default defineEngine({
  command: ({dir, listen, options: {properties: {synchronous = 'EXTRA', journal_mode = 'DELETE'} = {}}}) => [
    python,
    './sqlite_server.py',
    dir,
    listen.client.port,
    synchronous,
    journal_mode,
  ],
  accepts: ['properties'],
  durability: {acknowledged: 'fsynced'},
  skipsIdleTime: true,
  maxNodes: 1,
  client: httpClient,
})
