// `npm run docs:pictures`: makes the README's pictures from real runs. Needs `chromium` on PATH, or CHROMIUM.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {pathToFileURL} from 'node:url'
import {execa} from 'execa'
import {EXIT} from '../../src/base/errors.ts'
import {Home, projectRoot} from '../../test/helpers/chronik.ts'
import {until} from '../../test/helpers/nodes.ts'
import {PseudoTerminal} from '../../test/helpers/pseudo-terminal.ts'
import {Recording} from './recording.ts'

const CHROMIUM = process.env.CHROMIUM ?? 'chromium'
const SIZE = {columns: 90, rows: 24}
const FRAME_MS = 250
/** How long each state stays in the recording. */
const HOLD_FRAMES = 12

if ((await execa(CHROMIUM, ['--version'], {reject: false})).failed) {
  console.error(`Cannot run "${CHROMIUM}". Install Chromium, or set CHROMIUM to its path.`)
  process.exit(EXIT.environment)
}

const home = new Home()
try {
  await recordFailover('docs/dashboard.svg')
  await home.ok('cluster', 'down')
  await screenshot(await failingReport(), 'docs/report.png', {width: 1100, height: 742})
} finally {
  await home.remove()
}

/** Isolates a partition's leader under a load with acks=1, and heals the network. */
async function recordFailover(target: string): Promise<void> {
  await home.ok('cluster', 'up', '--new-ports', '--set', 'timing=calm')
  const options = {...SIZE, env: {...home.env, NO_COLOR: undefined, LANG: 'C.UTF-8'}, cwd: home.dir}
  const load = new PseudoTerminal(['chronik', 'load', '--acks', '1', '--rate', '15/s'], options)
  const dashboard = new PseudoTerminal(['chronik', 'dashboard'], options)
  const recording = new Recording(SIZE)
  const screen = (): Promise<string> => recording.update(dashboard.output)
  const shown = (pattern: RegExp): Promise<RegExpExecArray> =>
    until(async () => pattern.exec(await screen()) ?? undefined, {
      what: `the screen shows ${pattern}`,
      withinMs: 60_000,
    })
  const recordUntil = async (pattern: RegExp): Promise<void> => {
    for (let frames = 0, held = 0; held < HOLD_FRAMES; frames++) {
      const text = await screen()
      if (frames > 10 * HOLD_FRAMES) throw new Error(`The dashboard did not show ${pattern}:\n${text}`)
      if (pattern.test(text)) held++
      recording.addFrame()
      await delay(FRAME_MS)
    }
  }
  try {
    await shown(/acked [1-9]/)
    const [, leader] = await shown(/── load\/\d.* n(\d) LEADER +1/s)
    dashboard.type(leader)
    await recordUntil(/HEALTHY/)
    dashboard.type('P\r')
    await recordUntil(/diverges at/)
    dashboard.type('H')
    await recordUntil(/replaced at/)
    writeFileSync(join(projectRoot, target), recording.toSvg(FRAME_MS))
    console.log(target)
  } finally {
    for (const terminal of [load, dashboard]) terminal.kill()
    await Promise.all([load.ended, dashboard.ended])
  }
}

async function failingReport(): Promise<string> {
  const {code, stdout, stderr} = await home.run(['verify', 'recovery', '--plant', 'drop-newest-entries', '--fail-fast'])
  if (code !== EXIT.failed) throw new Error(`Expected a failing run, but it exited ${code}:\n${stdout}${stderr}`)
  return join(home.runs, 'latest', 'report.html')
}

async function screenshot(page: string, target: string, size: {width: number; height: number}): Promise<void> {
  await execa(CHROMIUM, [
    '--headless',
    '--disable-gpu',
    '--disable-quic',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--no-first-run',
    '--host-resolver-rules=MAP * ~NOTFOUND',
    '--hide-scrollbars',
    '--force-device-scale-factor=1.5',
    // Chromium cannot use its sandbox as root.
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    `--user-data-dir=${join(home.dir, 'chromium')}`,
    `--window-size=${size.width},${size.height}`,
    `--screenshot=${join(projectRoot, target)}`,
    pathToFileURL(page).href,
  ])
  console.log(target)
}
