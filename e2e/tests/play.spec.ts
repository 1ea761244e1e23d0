// Playback, stepping and seeking.
import { expect, test } from '../fixtures.ts';
import { andPause, eventCount, sight } from '../gestures.ts';
import { atEnd, clock, dragSlider, empty, frames, isSmall, nowX, picture, records, shownMs, start, still, trace } from '../helpers.ts';
import { button, choose } from '../screen.ts';

test('playback starts automatically', async ({ page }) => {
  await start(page);
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  const [before, line, ms] = [await picture(page), await nowX(page), await shownMs(page)];
  await expect.poll(() => picture(page)).not.toBe(before);
  await expect.poll(() => nowX(page)).toBeGreaterThan(line + 20);
  await expect.poll(() => shownMs(page)).toBeGreaterThan(ms + 10);
  await expect.poll(async () => Number(await eventCount(page))).toBeGreaterThan(4);
});

for (const lab of ['raft-lock', 'vector-clocks']) {
  test(`repainting only what changes leaves nothing behind in ${lab}`, async ({ page }) => {
    await page.addInitScript(() => {
      const request = requestAnimationFrame;
      // Playback follows these times, so it stands still while the test holds them.
      let time = 0;
      window.requestAnimationFrame = (callback) => request(() => callback(time));
      addEventListener('advance', () => { time += 20; });
    });
    await start(page, `#lab=${lab}`);
    const differingPixels = await page.evaluate(async () => {
      const canvas = document.querySelector<HTMLCanvasElement>('#diagram')!;
      const pixelsAfter = async (event: string, times: number) => {
        for (let frame = 0; frame < times; frame++) {
          dispatchEvent(new Event(event));
          await new Promise(requestAnimationFrame);
        }
        await new Promise(requestAnimationFrame);
        return canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height).data;
      };
      const [partial, whole] = [await pixelsAfter('advance', 200), await pixelsAfter('resize', 1)];
      // Clipping changes the anti-aliasing of a line slightly.
      return partial.filter((value, i) => Math.abs(value - whole[i]!) > 64).length;
    });
    await expect(button(page, 'Pause')).toBeVisible();
    expect(await shownMs(page)).toBeGreaterThan(20);
    expect(differingPixels).toBe(0);
  });
}

test('playback stops at the end, and Replay restarts it', async ({ page }) => {
  await start(page);
  await choose(page, /^Speed: /, 'Fastest');
  await expect(button(page, 'Replay')).toBeVisible();
  await expect(clock(page)).toHaveText('175 ms');
  expect(Number(await eventCount(page))).toBe((await trace(page)).length);
  await choose(page, /^Speed: /, '1×');
  await frames(page);
  const before = await picture(page);
  await frames(page);
  await frames(page);
  expect(await picture(page)).toBe(before);
  await button(page, 'Replay').click();
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await expect.poll(() => shownMs(page)).toBeLessThan(170);
  expect(await picture(page)).not.toBe(before);
});

test('pause and play by button and by space', async ({ page }) => {
  await start(page);
  await expect.poll(() => shownMs(page)).toBeGreaterThan(3);
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await frames(page);
  const [ms, before] = [await shownMs(page), await picture(page)];
  await frames(page);
  await frames(page);
  expect(await shownMs(page)).toBe(ms);
  expect(await picture(page)).toBe(before);
  // The button has the focus: space must not count twice.
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await expect.poll(() => shownMs(page)).toBeGreaterThan(ms);
  await page.locator('#diagram').focus();
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
});

test('Space after a click starts playback instead of repeating the click', async ({ page }) => {
  await empty(page);
  await andPause(page, () => button(page, 'Send').click());
  await expect(button(page, 'Send')).toBeFocused();
  expect(await shownMs(page)).toBe(0);
  await page.keyboard.press('Space');
  await expect.poll(() => shownMs(page)).toBeGreaterThan(0);
  expect(await records(page, 'send')).toHaveLength(1);
});

test('one event forward and back, by button and by key', async ({ page }) => {
  await still(page);
  // At time 0 the processes have started.
  const first = 3;
  const shows = async (n: number) => {
    await expect.poll(() => eventCount(page)).toBe(String(n));
    await frames(page);
    return picture(page);
  };
  const seen: string[] = [await shows(first)];
  for (let n = 1; n <= 7; n++) {
    if (n % 2) await choose(page, /^Speed: /, 'One event forward');
    else await page.keyboard.press('.');
    seen.push(await shows(first + n));
  }
  const times = await page.evaluate(() => window.lightcone.trace().map((r) => r.at_us));
  await expect(clock(page)).toHaveText(`${times[first + 6]! / 1000} ms`);
  expect(new Set(seen).size, 'nearly every event changes the picture').toBeGreaterThan(5);
  // Stepping back keeps the later events in the trace.
  await choose(page, /^Speed: /, 'One event back');
  await shows(first + 6);
  await page.keyboard.press(',');
  await shows(first + 5);
  expect(await trace(page)).toHaveLength(times.length);
  await page.keyboard.press('.');
  await page.keyboard.press('.');
  expect(await shows(first + 7)).toBe(seen[7]);
  // Stepping back stops at the boot events.
  for (let n = first + 7; n > first; n--) await choose(page, /^Speed: /, 'One event back');
  await shows(first);
  await expect(page.getByRole('button', { name: 'One event back' })).toBeDisabled();
});

test('the slider seeks to any time', { tag: '@phone' }, async ({ page }) => {
  await still(page);
  const slider = page.getByRole('slider', { name: 'Time' });
  await dragSlider(page, slider, 0.8);
  await expect.poll(() => shownMs(page)).toBeGreaterThan(130);
  expect(await shownMs(page)).toBeLessThan(150);
  await frames(page);
  const [events, before, line] = [await eventCount(page), await picture(page), await nowX(page)];
  await dragSlider(page, slider, 0.25);
  await expect.poll(() => shownMs(page)).toBeLessThan(55);
  expect(await shownMs(page)).toBeGreaterThan(35);
  await frames(page);
  expect(await eventCount(page)).not.toBe(events);
  expect(await picture(page)).not.toBe(before);
  expect(await nowX(page)).toBeLessThan(line - 100 * (isSmall(page) ? 0.5 : 1));
  await dragSlider(page, slider, 1);
  await expect(clock(page)).toHaveText('175 ms');
  await dragSlider(page, slider, 0);
  await expect(clock(page)).toHaveText('0 ms');
});

test('Home and End, arrows, and the step buttons', async ({ page }) => {
  await still(page);
  await page.keyboard.press('End');
  await expect(clock(page)).toHaveText('175 ms');
  await page.keyboard.press('ArrowLeft');
  await expect(clock(page)).toHaveText('171.5 ms');
  await page.keyboard.press('ArrowRight');
  await expect(clock(page)).toHaveText('175 ms');
  await page.keyboard.press('Home');
  await expect(clock(page)).toHaveText('0 ms');
  // The end and the start come after and before the five steps.
  for (let i = 0; i < 6; i++) await button(page, 'Next step').click();
  await expect(clock(page)).toHaveText('175 ms');
  for (let i = 0; i < 6; i++) await button(page, 'Previous step').click();
  await expect(clock(page)).toHaveText('0 ms');
});

test('speed goes from a tenth to as fast as possible', async ({ page }) => {
  await still(page);
  const speed = button(page, /^Speed: /);
  await expect(speed).toHaveText('1×');
  await choose(page, /^Speed: /, '0.1×');
  await expect(speed).toHaveText('0.1×');
  await page.keyboard.press('<');
  await page.keyboard.press('>');
  await expect(speed).toHaveText('0.25×');
  await page.keyboard.press('<');
  await expect(speed).toHaveText('0.1×');
  for (let i = 0; i < 10; i++) await page.keyboard.press('>');
  await expect(speed).toHaveText('Fastest');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect(clock(page)).toHaveText('175 ms');
});

test('shortcuts work while the time slider has focus', async ({ page }) => {
  await atEnd(page);
  const slider = page.locator('#scrubber');
  await slider.focus();
  await page.keyboard.press('Home');
  await expect(clock(page)).toHaveText('0 ms');
  await expect(slider).toBeFocused();
  expect(await sight(page)).toBe('fitted');
  await page.keyboard.press('+');
  await expect.poll(() => sight(page)).toBe('zoomed');
  const before = await eventCount(page);
  await page.keyboard.press('.');
  await expect.poll(() => eventCount(page)).not.toBe(before);
});
