// Every part of an embedded page is large enough to use, in narrow and wide frames.
import { expect, test } from '../fixtures.ts';
import { frames, start } from '../helpers.ts';
import { button, expandSection } from '../screen.ts';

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

/** That of the copied HTML. */
const HEIGHT = 480;

for (const width of [390, 600, 760, 1300]) {
  test(`a copied embed of ${String(width)} px offers a crash and the way back, and has room for System`, async ({ page }) => {
    await page.setViewportSize({ width, height: HEIGHT });
    await start(page, '?embed=diagram,transport&at-ms=400#lab=raft-lock&scenario=intro-election');
    await expect(button(page, 'Reset run')).toHaveCount(0);
    await button(page, 'Crash S1').click();
    await expect(button(page, 'Restart S1')).toBeVisible();
    await button(page, 'Reset run').click();
    await expect(button(page, 'Crash S1')).toBeVisible();
    await expect(button(page, 'Reset run')).toHaveCount(0);

    // A phone's button is meant to have two lines.
    const lineCount = await button(page, 'Keep running').evaluate((play) => {
      const range = new Range();
      range.selectNode(play.lastChild ?? play);
      return range.getClientRects().length;
    });
    expect(lineCount).toBe(width < 600 ? 2 : 1);

    await button(page, 'System').click();
    await expect(page.locator('#system .node')).toHaveCount(7);
    const bar = await page.getByRole('contentinfo', { name: 'Playback' }).evaluate((footer) => footer.getBoundingClientRect().top);
    const lowest = () => page.locator('#system .node .hit').evaluateAll((cards) => Math.max(...cards.map((card) => card.getBoundingClientRect().bottom)));
    await expect.poll(lowest).toBeLessThanOrEqual(bar);
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(HEIGHT);
  });
}

test('the playback bar of a low embed runs below its guide', async ({ page }) => {
  await page.setViewportSize({ width: 600, height: HEIGHT });
  await start(page, '?embed#guide=raft-lock.2');
  const box = (part: string) => page.locator(part).evaluate((element) => element.getBoundingClientRect().toJSON() as DOMRect);
  expect((await box('.now')).top).toBeGreaterThanOrEqual((await box('.guide')).bottom);
  await expect(button(page, 'Speed: 1×')).toBeInViewport({ ratio: 1 });
});
