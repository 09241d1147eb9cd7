// `npm run docs:pictures`: takes the README's screenshots from real runs. Needs `chromium` on PATH, or CHROMIUM.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {pathToFileURL} from 'node:url'
import serialize from '@xterm/addon-serialize'
import xterm from '@xterm/headless'
import {execa} from 'execa'
import {EXIT} from '../../src/base/errors.ts'
import {Home, projectRoot} from '../../test/helpers/chronik.ts'
import {PseudoTerminal} from '../../test/helpers/pseudo-terminal.ts'

const CHROMIUM = process.env.CHROMIUM ?? 'chromium'
const COLUMNS = 100
const ROWS = 24
const TERMINAL_STYLE = `
  body { margin: 12px; background: #16181d }
  pre { margin: 0 }
  span[style*="#cc0000"] { color: #ff7b72 !important } /* xterm's red is too dark here. */
  pre > div { color: #dcdfe4 !important; background: none !important; font: 15px/18px "DejaVu Sans Mono", monospace !important }`

if ((await execa(CHROMIUM, ['--version'], {reject: false})).failed) {
  console.error(`Cannot run "${CHROMIUM}". Install Chromium, or set CHROMIUM to its path.`)
  process.exit(EXIT.environment)
}

const home = new Home()
try {
  await screenshot(await dashboardPage(), 'docs/dashboard.png', {width: 928, height: 456})
  await home.ok('cluster', 'down')
  await screenshot(await failingReport(), 'docs/report.png', {width: 1100, height: 742})
} finally {
  await home.remove()
}

/** Kills the leader under load, and saves the resulting screen as HTML. */
async function dashboardPage(): Promise<string> {
  await home.ok('cluster', 'up', '--new-ports')
  const env = {...home.env, NO_COLOR: undefined, LANG: 'C.UTF-8'}
  const terminal = new PseudoTerminal(['chronik', 'dashboard'], {columns: COLUMNS, rows: ROWS, env, cwd: home.dir})
  try {
    await screenShowing(terminal, /HEALTHY/)
    terminal.type('b')
    await screenShowing(terminal, /acked \d{3}/)
    terminal.type('L')
    const screen = await screenShowing(terminal, /DEGRADED.*KILLED.*blocked/s)
    const page = join(home.dir, 'dashboard.html')
    writeFileSync(page, `<!doctype html><meta charset="utf-8"><style>${TERMINAL_STYLE}</style>${screen}`)
    return page
  } finally {
    terminal.kill()
    await terminal.ended
  }
}

/** Waits until the screen matches `pattern`, and returns it as HTML. */
async function screenShowing(terminal: PseudoTerminal, pattern: RegExp): Promise<string> {
  const deadline = Date.now() + 60_000
  for (;;) {
    const screen = new xterm.Terminal({cols: COLUMNS, rows: ROWS, allowProposedApi: true})
    const serializer = new serialize.SerializeAddon()
    screen.loadAddon(serializer)
    await new Promise<void>(resolve => screen.write(terminal.output, resolve))
    const text = Array.from({length: ROWS}, (_, row) => screen.buffer.active.getLine(row)?.translateToString()).join(
      '\n',
    )
    if (pattern.test(text)) return serializer.serializeAsHTML()
    if (Date.now() > deadline) throw new Error(`The dashboard did not show ${pattern}:\n${text}`)
    await delay(100)
  }
}

async function failingReport(): Promise<string> {
  const {code, stdout, stderr} = await home.run(['verify', 'recovery', '--plant', 'ignore-hardstate', '--fail-fast'])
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
