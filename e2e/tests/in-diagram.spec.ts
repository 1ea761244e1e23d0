// Actions in and around the diagram, in the table format of actions.spec.ts.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import {
  type Do, type Action, all, at, atEnd, both, branchName, checkbox, click, drag, eventAt, eventCount, faults, inView, key, keyOn,
  nameAt, named, onLane, pickItem, press, reach, shownTime, stage, tap, textOf, then, walk, walkTo,
} from '../gestures.ts';
import { scriptText, frames, picture, ring, start, toEnd } from '../helpers.ts';
import { expandSection, showPanes } from '../screen.ts';

test.use({ colorScheme: 'light' });

/** Drags from P1's handle to P3's. */
const fromLaneToLane: Do = async (page) => {
  await drag(await ring(page, 0), await ring(page, 2))(page);
};
/** A point on the first message's arrow. */
const onArrow = async (page: Page) => {
  const [a, b] = [await eventAt(page, 'send'), await eventAt(page, 'receive')];
  return { x: a.x * 0.4 + b.x * 0.6, y: a.y * 0.4 + b.y * 0.6 };
};
const word = (page: Page) => page.locator('.rules .word').first();
/** Pauses after a Raft election. */
const election: Do = async (page) => {
  await start(page, '#lab=raft-lock&scenario=first-election');
  await toEnd(page);
  await frames(page);
};
const showsEveryEvent = async (page: Page) => String(await page.getByLabel('Every event', { exact: true }).isChecked());

const showMe = (page: Page) => page.locator('section.guide .ask').getByRole('button', { name: 'Show me' });
/** Types the wrong answer (9,9,9). */
const nines: Do = async (page) => {
  await page.locator('section.guide .numbers input').first().focus();
  for (const one of ['9', 'Tab', '9', 'Tab', '9']) await page.keyboard.press(one);
};

const ACTIONS: Action[] = [
  {
    name: 'send from one lane to another', changes: 'the run has more events',
    from: atEnd, seen: eventCount,
    steps: [
      {
        mouse: fromLaneToLane, touch: fromLaneToLane,
        // Keyboard users send through the script.
        keys: all(key('`'), (page) => expect(scriptText(page)).toBeFocused(), (page) => page.keyboard.type('P1 send P3 "hello"'), key('Enter', 'Escape')),
      },
    ],
  },
  {
    name: 'drop a received message and compare the branches', changes: 'the branch names',
    from: atEnd, seen: both(branchName, textOf('.other-name b')),
    steps: [
      {
        mouse: all(async (page) => { const { x, y } = await onArrow(page); await page.mouse.click(x, y); }, pickItem(/^Go back and drop/)),
        touch: all(async (page) => { const { x, y } = await onArrow(page); await page.touchscreen.tap(x, y); }, pickItem(/^Go back and drop/)),
        keys: all(keyOn(at('#diagram')), async (page) => {
          const says = page.locator('.card.diagram .sr[role="status"]').first();
          for (let i = 0; i < 12 && !/^message "hello"/i.test((await says.textContent()) ?? ''); i++) await page.keyboard.press('ArrowDown');
          await page.keyboard.press('Enter');
        }, walkTo(/^Go back and drop/)),
        then: /^drop hello to P2/,
      },
      { mouse: click(named('Show both')), touch: tap(named('Show both')), keys: key('b'), then: /main$/ },
    ],
    after: key('b'),
  },
  {
    name: 'crash a process by its name', changes: 'its state, and its lane',
    from: atEnd, seen: both(faults, picture),
    steps: [
      {
        mouse: all(async (page) => { const { x, y } = await nameAt(page, 1); await page.mouse.click(x, y); }, pickItem(/^Crash/)),
        touch: all(async (page) => { const { x, y } = await nameAt(page, 1); await page.touchscreen.tap(x, y); }, pickItem(/^Crash/)),
        keys: onLane(/^Crash/, '').keys,
        then: /^up \| crashed \| up/,
      },
    ],
  },
  {
    name: 'go to the next step', changes: 'the time and the current step',
    from: stage(0), seen: both(shownTime, textOf('.steps [aria-current="step"]')),
    steps: [{ ...press(named('Next step'), /^[1-9]\d* ms \/ 1 \w/), keys: key('PageDown') }],
  },
  {
    name: 'look up a term', changes: 'the tooltip',
    from: then(atEnd, (page) => expandSection(page, 'Rules')), seen: textOf('.word-says'),
    steps: [
      {
        mouse: (page) => word(page).hover(), touch: (page) => word(page).tap(), keys: (page) => reach(page, word(page)),
        then: /\w/,
      },
    ],
    after: all(key('Escape'), showPanes),
  },
  {
    name: 'show and hide routine messages', changes: 'the heartbeat arrows',
    from: election, seen: both(showsEveryEvent, picture),
    steps: [/^true/, /^false/].map((then) => ({ ...inView(checkbox('Every event')), keys: key('r'), then })),
  },
  {
    name: 'go to the previous step', changes: 'the time',
    from: election, seen: shownTime,
    steps: [{ ...press(named('Previous step')), keys: key('PageUp') }],
  },
  {
    name: 'enlarge a pane', changes: 'the height of the panels',
    from: atEnd, seen: (page) => page.locator('.views').evaluate((e) => (e.getBoundingClientRect().height > 380 ? 'large' : 'small')),
    steps: [
      { mouse: inView(named('Enlarged pane')).mouse!, keys: key('v'), then: 'large' },
      { mouse: inView((page) => page.getByRole('group', { name: 'Layout' }).getByRole('button', { name: 'Diagram' })).mouse!, keys: key('v'), then: 'small' },
    ],
  },
  {
    name: 'answer a guide question', changes: 'the feedback',
    from: async (page) => {
      await start(page, '#guide=vector-clocks.3');
      await expect(page.locator('section.guide .ask')).toBeVisible();
    },
    seen: async (page) => {
      const ask = page.locator('section.guide .ask');
      if ((await ask.and(page.locator('.over')).count()) > 0) return 'answered';
      return (await showMe(page).count()) > 0 ? 'wrong' : 'open';
    },
    steps: [
      { mouse: all(nines, click(named('Check'))), touch: all(nines, tap(named('Check'))), keys: all(nines, key('Enter')), then: 'wrong' },
      press(showMe, 'answered'),
    ],
    after: (page) => page.getByRole('button', { name: 'Close the guide' }).click(),
  },
  {
    name: 'show only the diagram', changes: "the playback bar's visibility",
    from: atEnd, seen: async (page) => ((await page.locator('.transport').isVisible()) ? 'all' : 'alone'),
    steps: [{ mouse: key('d'), keys: key('d'), then: 'alone' }, { mouse: key('Escape'), keys: key('Escape'), then: 'all' }],
  },
];

for (const way of ['mouse', 'keys'] as const) {
  test(`by ${way}`, { tag: way === 'keys' ? '@full' : [] }, async ({ page }) => {
    await walk(page, way, ACTIONS);
  });
}

test('by touch', { tag: '@only-phone' }, async ({ page }) => {
  await walk(page, 'touch', ACTIONS.filter((a) => a.steps.every((s) => s.touch)));
});
