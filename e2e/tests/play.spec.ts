// Playback, stepping and seeking.
import { expect, test } from '../fixtures.ts';
import { andPause, eventCount } from '../gestures.ts';
import { clock, dragSlider, empty, frames, isSmall, nowX, picture, records, shownMs, start, still, trace } from '../helpers.ts';
import { button, choose, sendRequest } from '../screen.ts';

test('playback starts automatically, pauses by button and by Space, and can be replayed', async ({ page }) => {
  await start(page);
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  const [before, line, ms] = [await picture(page), await nowX(page), await shownMs(page)];
  await expect.poll(() => picture(page)).not.toBe(before);
  await expect.poll(() => nowX(page)).toBeGreaterThan(line + 20);
  await expect.poll(() => shownMs(page)).toBeGreaterThan(ms + 10);
  await expect.poll(async () => Number(await eventCount(page))).toBeGreaterThan(4);

  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await expect(button(page, 'Play')).toBeVisible();
  // The button has the focus: space must not count twice.
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await page.locator('#diagram').focus();
  await page.keyboard.press('Space');
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();

  const speed = button(page, /^Speed: /);
  await expect(speed).toHaveText('1×');
  await choose(page, /^Speed: /, '0.1×');
  await expect(speed).toHaveText('0.1×');
  await choose(page, /^Speed: /, 'Fastest');
  await expect(speed).toHaveText('Fastest');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect(button(page, 'Replay')).toBeVisible();
  await expect(clock(page)).toHaveText('175 ms');
  expect(Number(await eventCount(page))).toBe((await trace(page)).length);
  await choose(page, /^Speed: /, '1×');
  await button(page, 'Replay').click();
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await expect.poll(() => shownMs(page)).toBeLessThan(170);
});

for (const lab of ['raft-lock', 'vector-clocks']) {
  test(`repainting only what changes leaves nothing behind in ${lab}`, { tag: lab === 'raft-lock' ? [] : '@full' }, async ({ page }) => {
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
      // A shape that is clipped is anti-aliased differently, by up to a third of the contrast at its edge.
      const row = 4 * canvas.width;
      const neighbours = (i: number) => [-row, -4, 4, row].map((step) => whole[i + step] ?? whole[i]!);
      const contrast = (i: number) => Math.max(whole[i]!, ...neighbours(i)) - Math.min(whole[i]!, ...neighbours(i));
      return partial.filter((value, i) => value !== whole[i] && Math.abs(value - whole[i]!) > 16 + contrast(i) / 3).length;
    });
    await expect(button(page, 'Pause')).toBeVisible();
    expect(await shownMs(page)).toBeGreaterThan(20);
    expect(differingPixels).toBe(0);
  });
}

test('the speed menu steps by event, and Space after a click plays instead of repeating the click', async ({ page }) => {
  await empty(page);
  await andPause(page, () => sendRequest(page));
  await expect(button(page, 'Choose a request')).toBeFocused();
  expect(await shownMs(page)).toBe(0);
  await page.keyboard.press('Space');
  await expect.poll(() => shownMs(page)).toBeGreaterThan(0);
  expect(await records(page, 'send')).toHaveLength(1);

  await page.keyboard.press('Home');
  await expect(clock(page)).toHaveText('0 ms');
  // Three boot events, the request and its send.
  await expect.poll(() => eventCount(page)).toBe('5');
  for (const count of ['4', '3']) {
    await choose(page, /^Speed: /, 'One event back');
    await expect.poll(() => eventCount(page)).toBe(count);
  }
  await expect(page.getByRole('button', { name: 'One event back' })).toBeDisabled();
  await choose(page, /^Speed: /, 'One event forward');
  await expect.poll(() => eventCount(page)).toBe('4');
});

test('the slider seeks to any time, and shortcuts work while it has focus', { tag: '@phone' }, async ({ page }) => {
  await still(page);
  const slider = page.getByRole('slider', { name: 'Time' });
  await dragSlider(page, slider, 0.85);
  await expect.poll(() => shownMs(page)).toBeGreaterThan(120);
  expect(await shownMs(page)).toBeLessThan(150);
  await frames(page);
  const [events, before, line] = [await eventCount(page), await picture(page), await nowX(page)];
  await dragSlider(page, slider, 0.29);
  await expect.poll(() => shownMs(page)).toBeLessThan(55);
  expect(await shownMs(page)).toBeGreaterThan(35);
  await frames(page);
  expect(await eventCount(page)).not.toBe(events);
  expect(await picture(page)).not.toBe(before);
  expect(await nowX(page)).toBeLessThan(line - 100 * (isSmall(page) ? 0.5 : 1));
  await dragSlider(page, slider, 0);
  await expect(clock(page)).toHaveText('0 ms');
  await dragSlider(page, slider, 1);
  await expect(clock(page)).toHaveText('175 ms');

  await slider.focus();
  await page.keyboard.press('Home');
  await expect(clock(page)).toHaveText('0 ms');
  await expect(slider).toBeFocused();
  await page.keyboard.press('.');
  await expect.poll(() => eventCount(page)).toBe('4');
});
