// The overview of a user's run, and its title.
import { expect, test } from '../fixtures.ts';
import { frames, halt, load, place, records, start, toEnd } from '../helpers.ts';
import { button, region } from '../screen.ts';

const RUN = {
  format: 'lightcone/1',
  lab: 'raft-lock',
  setup: { prevote: false },
  acts: [
    { at_ms: 600, act: { partition: { groups: [['S2']] } } },
    { at_ms: 5000, act: { heal: {} } },
  ],
  until_ms: 6000,
};

test('a click on a bar opens its step, a key closes it, and the title can be edited', async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await load(page, RUN);
  await halt(page);
  await toEnd(page);
  await expect(button(page, 'Scenario: A partition and a split vote')).toBeVisible();

  await button(page.locator('.transport'), 'Whole run').click();
  const arrivals = (await records(page, 'receive')).slice(0, 2);
  const places = () => page.evaluate((all) => all.map(({ id }) => window.lightcone.locate(id)), arrivals);
  await frames(page);
  const bar = await place(page, arrivals[0]!.id);
  await expect.poll(places).toEqual([bar, bar]);
  await page.mouse.click(bar.x, bar.y);
  await expect.poll(async () => new Set((await places()).map((at) => at?.y)).size).toBe(2);
  await page.keyboard.press('o');
  await expect.poll(places).toEqual([bar, bar]);

  await region(page, 'What happens').getByRole('button', { name: /^Edit/ }).click();
  await page.getByLabel('Title', { exact: true }).fill('Task <3>');
  await page.keyboard.press('Tab');
  await expect(button(page, 'Scenario: Task <3>')).toBeVisible();
});
