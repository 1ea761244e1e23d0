// Finds text that is cut off or overlaps other text, in HTML, in SVG and on canvases.
import type { Frame, Page } from '@playwright/test';

interface Box {
  left: number;
  top: number;
  right: number;
  bottom: number;
}

interface Point {
  x: number;
  y: number;
}

/** A line of text on the screen. */
interface Line {
  text: string;
  /** The part of the screen. Parts may cover each other, as a menu or a sticky bar does. */
  part: string;
  /** The corners of its ink, clockwise. Labels of arrows are rotated. */
  corners: Point[];
  /** What its ancestors or the canvas leave visible. */
  clip: Box;
  /** How much of it may be scrolled out of `clip`. */
  mayHide: 'nothing' | 'all or nothing' | 'anything';
}

declare global {
  interface HTMLCanvasElement {
    paintedLines?: Line[];
  }
}

const TOLERANCE_PX = 1;
/** A canvas rounds ink outwards, a slide enlarges that, and the parts of a vector clock touch. */
const OVERLAP_TOLERANCE_PX = 3;

/** Makes canvases remember their text. Call it before the page loads. */
export async function recordCanvasText(page: Page): Promise<void> {
  await page.addInitScript(() => {
    type Context = CanvasRenderingContext2D;
    const before = (method: keyof Context, listener: (context: Context, ...args: never[]) => void) => {
      const original = Reflect.get(CanvasRenderingContext2D.prototype, method) as (...args: never[]) => void;
      Reflect.set(CanvasRenderingContext2D.prototype, method, function (this: Context, ...args: never[]) {
        listener(this, ...args);
        original.apply(this, args);
      });
    };
    const transform = (context: Context, x: number, y: number): Point => {
      const point = context.getTransform().transformPoint({ x, y });
      return { x: point.x, y: point.y };
    };
    // A paint is synchronous, so all canvases can share this state.
    let path: Box | undefined;
    let clip: Box | undefined;
    let isFullPaint = true;
    const savedClips: (Box | undefined)[] = [];
    before('save', () => savedClips.push(clip));
    before('restore', () => (clip = savedClips.pop()));
    before('clip', () => (clip = path));
    before('rect', (context, x: number, y: number, width: number, height: number) => {
      const [from, to] = [transform(context, x, y), transform(context, x + width, y + height)];
      path = { left: from.x, top: from.y, right: to.x, bottom: to.y };
    });
    before('fillRect', (context, x: number, y: number, width: number, height: number) => {
      const end = transform(context, width, height);
      if (x !== 0 || y !== 0 || end.x < context.canvas.width - 1 || end.y < context.canvas.height - 1) return;
      isFullPaint = !clip;
      if (isFullPaint) context.canvas.paintedLines = [];
    });
    before('fillText', (context, text: string, x: number, y: number) => {
      if (!isFullPaint || text.trim() === '') return;
      const { canvas } = context;
      const ink = context.measureText(text);
      const [left, right] = [x - ink.actualBoundingBoxLeft, x + ink.actualBoundingBoxRight];
      const [top, bottom] = [y - ink.actualBoundingBoxAscent, y + ink.actualBoundingBoxDescent];
      canvas.paintedLines?.push({
        text,
        part: `canvas #${canvas.id}`,
        corners: [transform(context, left, top), transform(context, right, top), transform(context, right, bottom), transform(context, left, bottom)],
        clip: clip ?? { left: 0, top: 0, right: canvas.width, bottom: canvas.height },
        mayHide: clip ? 'all or nothing' : 'nothing',
      });
    });
  });
}

/** Runs in the page. */
function canvasLines(): Line[] {
  const shown = [...document.querySelectorAll<HTMLCanvasElement>('canvas[id]')].filter((canvas) => canvas.checkVisibility());
  return shown.flatMap((canvas) => canvas.paintedLines ?? []);
}

/** Runs in the page. */
function documentLines(): Line[] {
  const PARTS = '[popover], dialog, .notice, .tip, .diagram-legend, .current-step, .guide-foot, #script-status, .card, .section, .pane, .top, .transport, .title-bar, .phone-bar, .page > *';
  const TAUGHT = '.diagram-legend, .pane:not(.tool), .current-step, .steps ol, .inspector[data-clip], .present';
  const CURRENT = 'tr.current, [aria-current=step]';
  // A line's box includes the space above and below the letters.
  const LEADING = 0.2;

  /** Text that is read by scrolling, like a page, is not cut off. Neither is a name with an ellipsis. */
  const visibleArea = (element: Element): Pick<Line, 'clip' | 'mayHide'> | undefined => {
    const clip = { left: 0, top: -Infinity, right: innerWidth, bottom: Infinity };
    let mayHide: Line['mayHide'] = 'nothing';
    for (let area: Element | null = element; area && area !== document.body; area = area.parentElement) {
      const style = getComputedStyle(area);
      if (style.clipPath === 'inset(50%)') return undefined;
      if (style.overflow === 'visible' || ['inline', 'contents'].includes(style.display)) continue;
      const scrolls = style.overflow.includes('auto');
      const isShortened = style.textOverflow === 'ellipsis' || style.webkitLineClamp !== 'none';
      if (!area.closest(TAUGHT) && (scrolls || isShortened)) {
        if (element.closest(TAUGHT)) break;
        mayHide = 'anything';
      } else if (scrolls && area.matches(':has(table, li), .inspector') && !element.closest(`svg, ${CURRENT}`) && mayHide === 'nothing') {
        mayHide = 'all or nothing';
      }
      const box = area.getBoundingClientRect();
      // The column hides the lines that its scrolling parts would cut.
      const [, above = 0, below = 0] = /inset\((\d+)px 0 (\d+)px\)/.exec(area.getAttribute('data-clip') ?? '')?.map(Number) ?? [];
      box.y += above;
      box.height -= above + below;
      // Rows scroll under a table's heading.
      const heading = scrolls && element.closest('tbody') && area.querySelector('thead th');
      clip.top = Math.max(clip.top, box.top, heading ? heading.getBoundingClientRect().bottom : -Infinity);
      // A program can have longer values, and more processes, than any pane has room for.
      const rowHeight = element.closest('.variables tr')?.getBoundingClientRect().height ?? 0;
      const isTooLarge = rowHeight > box.bottom - clip.top || area.scrollWidth > area.clientWidth;
      if (area.matches('.variables') && isTooLarge) mayHide = 'anything';
      // Their values scroll under the opaque column of names.
      const name = area.matches('.variables') && element.closest('.variables > table > * > tr')?.firstElementChild;
      const isBehindName = name && !name.contains(element) && getComputedStyle(name).position === 'sticky';
      clip.left = Math.max(clip.left, box.left, isBehindName ? name.getBoundingClientRect().right : -Infinity);
      clip.right = Math.min(clip.right, box.right);
      clip.bottom = Math.min(clip.bottom, box.bottom);
    }
    return { clip, mayHide };
  };

  const lines: Line[] = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    const element = texts.currentNode.parentElement;
    const text = texts.currentNode.textContent?.trim();
    const part = element?.closest(PARTS);
    if (!text || !element || !part || element.closest('.sr, textarea, select')) continue;
    // Making the current row transparent does not excuse it.
    if (!element.checkVisibility({ visibilityProperty: true, opacityProperty: !element.closest(CURRENT) })) continue;
    const area = visibleArea(element);
    if (!area) continue;
    range.selectNodeContents(texts.currentNode);
    // The upright box around a rotated label would be far too large.
    const isRotated = element instanceof SVGTextElement && element.getScreenCTM()?.b !== 0;
    const matrix = isRotated ? element.getScreenCTM() : null;
    const corner = (x: number, y: number): Point => {
      const point = new DOMPoint(x, y).matrixTransform(matrix ?? {});
      return { x: point.x, y: point.y };
    };
    for (const box of isRotated ? [DOMRect.fromRect(element.getBBox())] : range.getClientRects()) {
      const [top, bottom] = [box.top + LEADING * box.height, box.bottom - LEADING * box.height];
      const corners = [corner(box.left, top), corner(box.right, top), corner(box.right, bottom), corner(box.left, bottom)];
      if (box.width > 0) lines.push({ text, part: part.ariaLabel ?? part.className, corners, ...area });
    }
  }
  return lines;
}

/** The interval that a line covers along a unit vector. */
function project(line: Line, axis: Point): [number, number] {
  const distances = line.corners.map(({ x, y }) => x * axis.x + y * axis.y);
  return [Math.min(...distances), Math.max(...distances)];
}

function visibility(line: Line): 'whole' | 'cut off' | 'hidden' {
  const { clip } = line;
  const [left, right] = project(line, { x: 1, y: 0 });
  const [top, bottom] = project(line, { x: 0, y: 1 });
  if (Math.max(clip.left - left, right - clip.right, clip.top - top, bottom - clip.bottom) <= TOLERANCE_PX) return 'whole';
  return Math.min(right - clip.left, clip.right - left, bottom - clip.top, clip.bottom - top) <= TOLERANCE_PX ? 'hidden' : 'cut off';
}

/** The directions along and across a line. */
function axes({ corners: [from, to] }: Line): Point[] {
  const angle = from && to ? Math.atan2(to.y - from.y, to.x - from.x) : 0;
  return [angle, angle + Math.PI / 2].map((a) => ({ x: Math.cos(a), y: Math.sin(a) }));
}

/** The separating axis test. */
function overlap(a: Line, b: Line): boolean {
  // A halo is the same text in the same place.
  if (a.text === b.text && JSON.stringify(a.corners) === JSON.stringify(b.corners)) return false;
  return [...axes(a), ...axes(b)].every((axis) => {
    const [[fromA, toA], [fromB, toB]] = [project(a, axis), project(b, axis)];
    return Math.min(toA, toB) - Math.max(fromA, fromB) > OVERLAP_TOLERANCE_PX;
  });
}

/** Waits until the diagram, if it is shown, has been painted with text. A new canvas is blank at first. */
export async function diagramPainted(screen: Page | Frame): Promise<void> {
  await screen.waitForFunction(() => {
    const canvas = document.querySelector<HTMLCanvasElement>('canvas#diagram');
    return !canvas?.checkVisibility() || Boolean(canvas.paintedLines?.length);
  });
}

/** The texts that a canvas shows in full. */
export async function canvasTexts(page: Page, id: string): Promise<string[]> {
  const lines = await page.evaluate(canvasLines);
  return lines.filter((line) => line.part === `canvas #${id}` && visibility(line) === 'whole').map((line) => line.text);
}

/** Describes each fault of the current screen. */
export async function clippingFaults(screen: Page | Frame): Promise<string[]> {
  const lines = [...(await screen.evaluate(documentLines)), ...(await screen.evaluate(canvasLines))];
  const quote = (line: Line) => `“${line.text.slice(0, 40)}”`;
  const faults = new Set<string>();
  const whole: Line[] = [];
  for (const line of lines) {
    const seen = visibility(line);
    if (seen === 'whole') {
      const covered = whole.filter((other) => other.part === line.part && overlap(line, other));
      for (const other of covered) faults.add(`${line.part}: ${quote(line)} overlaps ${quote(other)}`);
      whole.push(line);
    } else if (line.mayHide === 'nothing' || (line.mayHide === 'all or nothing' && seen === 'cut off')) {
      faults.add(`${line.part}: ${quote(line)} is ${seen}`);
    }
  }
  if (await screen.evaluate(() => document.documentElement.scrollWidth > innerWidth)) faults.add('The page is too wide');
  return [...faults];
}
