// Records a terminal's screen as an SVG that plays without scripts, as a README needs.
import xterm, {type IBufferCell, type IBufferLine} from '@xterm/headless'

const CELL = {width: 9, height: 19}
const MARGIN = 12
const PALETTE = ['#16181d', '#ff7b72', '#7ee787', '#e3b341', '#79b8ff', '#d2a8ff', '#56d4dd', '#dcdfe4']

export class Recording {
  readonly #screen: xterm.Terminal
  /** Each frame is a list of rows in SVG. */
  readonly #frames: string[][] = []
  #written = 0

  constructor({columns, rows}: {columns: number; rows: number}) {
    this.#screen = new xterm.Terminal({cols: columns, rows, allowProposedApi: true})
  }

  /** `output`: all that the program has written so far. Returns the screen's text. */
  async update(output: string): Promise<string> {
    await new Promise<void>(resolve => this.#screen.write(output.slice(this.#written), resolve))
    this.#written = output.length
    return this.#lines()
      .map(line => line.translateToString())
      .join('\n')
  }

  addFrame(): void {
    this.#frames.push(this.#lines().map(rowOf))
  }

  /** Frames lie side by side, and the view steps from one to the next. Without animation, the middle one is shown. */
  toSvg(frameMs: number): string {
    const [width, height] = [this.#screen.cols * CELL.width + 2 * MARGIN, this.#screen.rows * CELL.height + MARGIN]
    const count = this.#frames.length
    const rows = [...new Set(this.#frames.flat())].filter(Boolean)
    const frames = this.#frames.map((frame, i) => {
      const uses = frame.map((row, y) => row && `<use href="#r${rows.indexOf(row)}" y="${(y + 1) * CELL.height}"/>`)
      return `<g transform="translate(${i * width + MARGIN} ${MARGIN / 2})">${uses.join('')}</g>`
    })
    return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">
<title>A recording of chronik's dashboard</title>
<style>
text{font:15px "DejaVu Sans Mono",Menlo,Consolas,monospace;white-space:pre}
#frames{transform:translateX(-${Math.floor(count / 2) * width}px)}
@keyframes play{from{transform:none}to{transform:translateX(-${count * width}px)}}
@media (prefers-reduced-motion:no-preference){#frames{animation:play ${count * frameMs}ms steps(${count}) infinite}}
</style>
<rect width="100%" height="100%" rx="6" fill="${PALETTE[0]}"/>
<defs>${rows.map((row, i) => `<g id="r${i}">${row}</g>`).join('\n')}</defs>
<g id="frames" fill="${PALETTE[7]}">${frames.join('\n')}</g>
</svg>
`
  }

  #lines(): IBufferLine[] {
    return Array.from({length: this.#screen.rows}, (_, y) => this.#screen.buffer.active.getLine(y) as IBufferLine)
  }
}

/** `textLength` keeps the columns aligned in any font. */
function rowOf(line: IBufferLine): string {
  const spans: Array<{x: number; style: string; text: string}> = []
  for (let x = 0; x < line.length; x++) {
    const cell = line.getCell(x) as IBufferCell
    const [last, style, text] = [spans.at(-1), styleOf(cell), cell.getChars() || ' ']
    if (last?.style === style) last.text += text
    else if (text !== ' ' || last) spans.push({x, style, text})
  }
  const texts = spans.map(({x, style, text: padded}) => {
    const text = padded.trimEnd()
    const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
    return text && `<text x="${x * CELL.width}" textLength="${text.length * CELL.width}"${style}>${escaped}</text>`
  })
  return texts.join('')
}

function styleOf(cell: IBufferCell): string {
  const colour = cell.isFgPalette() ? ` fill="${PALETTE[cell.getFgColor() % PALETTE.length]}"` : ''
  return `${colour}${cell.isBold() ? ' font-weight="bold"' : ''}${cell.isDim() ? ' opacity=".6"' : ''}`
}
