// Every part of an embedded page is large enough to use, in narrow and wide frames.
import { expect, test } from '../fixtures.ts';
import { frames, start } from '../helpers.ts';
import { expandSection } from '../screen.ts';

const selector = (part: string) =>
  ({ diagram: '#diagram', lab: '.views', act: '.section.request', faults: '.section.network', setup: '.section.settings', inspect: '.section.inspector' })[part] ?? `.section.${part}`;

for (const parts of ['lab', 'network', 'faults', 'setup', 'inspect', 'act,network,rules', 'lab,faults,inspect']) {
  test(`embed=${parts}`, { tag: parts === 'lab,faults,inspect' ? [] : '@full' }, async ({ page }) => {
    await start(page, `?embed=diagram,transport,${parts}#lab=raft-lock&moment=leads`);
    if (parts.includes('act')) await expandSection(page, 'Requests');
    if (parts.includes('rules')) await page.getByText(/^Show \d+ rules/).click();
    for (const [width, height] of [[600, 640], [920, 420], [1400, 640]] as const) {
      await page.setViewportSize({ width, height });
      await frames(page);
      for (const part of ['diagram', ...parts.split(',')]) {
        const visible = await page.locator(selector(part)).evaluate((element) => {
          element.scrollIntoView({ block: 'nearest' });
          return new Promise<DOMRectReadOnly>((done) => new IntersectionObserver(([seen]) => done(seen!.intersectionRect.toJSON())).observe(element));
        });
        expect.soft(visible.width, `${part} at ${width}`).toBeGreaterThan(220);
        expect.soft(visible.height, `${part} at ${width}`).toBeGreaterThan(part === 'diagram' ? 180 : 110);
      }
    }
  });
}
