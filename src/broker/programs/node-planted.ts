// A broker with a planted bug or a harmless change: `node dist/node-planted.cjs CONFIG_FILE NAME`. `--list` prints the
// bugs, and `--list-all` also the harmless changes, one JSON object per line.
import '../../base/tuning/young-generation.ts'
import {CONTROLS} from '../plants/controls.ts'
import {PLANTS, planted, plantOf} from '../plants/index.ts'
import {startNodeProgram} from './node-process.ts'

const [, , first, name = ''] = process.argv
const print = (line: object): boolean => process.stdout.write(`${JSON.stringify(line)}\n`)

if (first === '--list' || first === '--list-all') {
  for (const {id, name, change, caughtBy} of PLANTS) print({id, name, change, caughtBy})
  if (first === '--list-all')
    for (const {name, change, settings} of CONTROLS) print({name, change, settings, harmless: true})
} else {
  const parts = (plantOf(name) ?? CONTROLS.find(c => c.name === name))?.parts
  if (!parts) {
    process.stderr.write(`Unknown planted bug "${name}".\n`)
    process.exit(2)
  }
  void startNodeProgram(planted({parts}))
}
