// Forty common actions, each by mouse and keyboard and many by touch. Only visible results count: text, pixels and the URL.
// `window.lightcone` is used only for setup. See in-diagram.spec.ts for actions inside the diagram.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import {
  type Do, type Action, TALK, TOTAL, address, afterOpening, all, at, atEnd, atHalf, attribute, both, branchName, branched, checkbox,
  click, clickEvent, drag, eventAt, eventCount, faults, flying, inFold, inMenu, inSection, inTool, inTurn, inView, key, keyOn, lanes,
  link, menuEntry, moving, nameAt, named, onLane, onToken, press, scenarioTitle, shownTime, sight, slider, stage, tap, textOf, then,
  tokens, viewTitle, walk,
} from '../gestures.ts';
import { scriptText, dragSlider, frames, picture, start, undoButton } from '../helpers.ts';
import { VIEW_MENU, button, expandSection, region, showPanes, showView } from '../screen.ts';

test.use({ colorScheme: 'light' });

/** The name of the last downloaded file. */
let saved = '';

const NETWORK = 'Delays and failures';
const speed = named(/^Speed: /);
const tapSlider = (share: number): Do => async (page) => {
  const box = (await slider('Time')(page).boundingBox())!;
  await page.touchscreen.tap(box.x + 1 + (box.width - 2) * share, box.y + box.height / 2);
};
const lastEventX = (page: Page) => page.evaluate(() => String(window.lightcone.locate(window.lightcone.frame().event!)?.x));
const searchIsFocused: Do = (page) => expect(page.locator('#search')).toBeFocused();
const panels = (page: Page) => page.locator('.view-menu summary', { hasText: 'Panels' });
const inExport = (name: string) => (page: Page) => button(page.getByRole('dialog', { name: 'Export' }), name);

const ACTIONS: Action[] = [
  {
    name: 'play and pause', changes: 'whether time advances',
    from: stage(0, { ...TALK, until_ms: 9_000 }), seen: moving,
    steps: [
      { mouse: click(named('Play')), keys: key('k'), touch: tap(named('Play')), then: 'playing' },
      { mouse: click(named('Pause')), keys: key('k'), touch: tap(named('Pause')), then: 'paused' },
    ],
  },
  {
    name: 'step forward and back', changes: 'the event count',
    from: atHalf, seen: eventCount,
    steps: [
      { ...inMenu(/^Speed: /, 'One event forward', '10'), keys: key('.') },
      { ...press(menuEntry('One event back'), '9'), keys: key(',') },
    ],
    after: key('Escape'),
  },
  {
    name: 'go to the end and the start', changes: 'the time',
    from: atHalf, seen: shownTime,
    steps: [
      { mouse: (page) => dragSlider(page, slider('Time')(page), 1), keys: key('End'), touch: tapSlider(1), then: '120 ms' },
      { mouse: (page) => dragSlider(page, slider('Time')(page), 0), keys: key('Home'), touch: tapSlider(0), then: '0 ms' },
    ],
  },
  {
    name: 'change the speed', changes: 'the speed display',
    from: atHalf, seen: (page) => speed(page).innerText(),
    steps: [{ ...inMenu(/^Speed: /, '2×', '2×'), keys: key('>') }, { ...inMenu(/^Speed: /, '1×', '1×'), keys: key('<') }],
  },
  {
    name: 'seek', changes: 'the time and the cursor',
    from: atEnd, seen: both(shownTime, picture),
    steps: [
      {
        mouse: (page) => dragSlider(page, page.locator('#scrubber'), 0.5),
        keys: keyOn(at('#scrubber'), 'PageDown'),
        touch: tapSlider(0.5),
        then: /^(?!120 ms)/,
      },
    ],
  },
  {
    name: 'zoom in and zoom to fit', changes: 'the button Fit and the diagram',
    from: atEnd, seen: both(sight, picture),
    steps: [
      {
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
          await page.mouse.wheel(0, -300);
        },
        keys: key('+', '+'),
        touch: inView(named('Zoom in')).touch!,
        then: /^zoomed/,
      },
      { mouse: click(named('Fit')), keys: key('0'), touch: tap(named('Fit')), then: /^fitted/ },
    ],
  },
  {
    name: 'pan and return to the current time', changes: 'the visible range',
    from: then(atEnd, all(key('+', '+', '+'), frames)), seen: both(sight, lastEventX),
    steps: [
      {
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await drag({ x: box.x + 300, y: box.y + 12 }, { x: box.x + 500, y: box.y + 12 })(page);
        },
        keys: keyOn(at('#diagram'), 'Shift+ArrowLeft', 'Shift+ArrowLeft'),
        touch: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await drag({ x: box.x + 120, y: box.y + 12 }, { x: box.x + 250, y: box.y + 12 })(page);
        },
        then: /^zoomed/,
      },
      { ...inMenu(VIEW_MENU, 'Follow the current time', /^fitted/), keys: key('f') },
    ],
  },
  {
    name: "show an event's light cone", changes: 'the inspector and the diagram',
    from: atEnd, seen: both(textOf('.inspector .hint'), picture),
    steps: [
      {
        mouse: clickEvent('receive'), keys: key('p'),
        touch: async (page) => {
          const { x, y } = await eventAt(page, 'receive');
          await page.touchscreen.tap(x, y);
        },
        then: /^(Shift-click|Press and hold) another event/,
      },
      { mouse: key('Escape'), keys: key('Escape'), touch: async (page) => {
        const box = (await page.locator('#diagram').boundingBox())!;
        await page.touchscreen.tap(box.x + box.width / 2, box.y + box.height - 6);
      } },
    ],
  },
  {
    name: 'compare two events', changes: 'the relation in the inspector',
    from: atEnd, seen: textOf('.inspector .relation'),
    steps: [
      {
        mouse: all(clickEvent('send', 0), (page) => page.keyboard.down('Shift'), clickEvent('receive', 0), (page) => page.keyboard.up('Shift')),
        keys: all(inMenu('Tools', 'Events').keys, keyOn(named('Select event 4'), 'Enter'), keyOn(named('Select event 6'), 'Shift+Enter')),
        then: /[→∥]/,
      },
    ],
    after: showPanes,
  },
  {
    name: 'draw a cut', changes: 'the diagram and the consistency verdict',
    from: atEnd, seen: both(textOf('.cut-bar p'), picture),
    steps: [
      { mouse: all((page) => page.mouse.move(900, 300), inMenu('Tools', 'Draw a cut').mouse), keys: key('c'), then: /Consistent/ },
      { mouse: inMenu('Tools', 'Remove the cut').mouse, keys: key('Escape'), then: /^ \// },
    ],
  },
  {
    name: 'change the clock labels', changes: 'the diagram',
    from: atEnd, seen: both(textOf('.title-bar [aria-label="Clocks"] [aria-current="true"]'), picture),
    steps: [{ ...inMenu('Clocks', 'Lamport', /^Lamport/), touch: inMenu(VIEW_MENU, 'Lamport').touch! }],
  },
  {
    name: 'select the order axis', changes: 'the diagram and the URL',
    from: atEnd, seen: both(picture, address),
    steps: [{ ...inView(named('Order')), then: /&a=order/ }],
  },
  {
    name: 'show the steps as rows', changes: 'the direction and the URL',
    from: atEnd, seen: both(attribute(at('.stage'), 'class'), address),
    steps: [
      { ...inView(checkbox('Steps as rows'), 'Space'), then: /^stage rows.*&r=overview/ },
      { ...inView(checkbox('Steps as rows'), 'Space'), then: /^(?!stage rows)(?!.*&r=)/ },
    ],
  },
  {
    name: 'hide a kind of message', changes: 'the diagram and the hidden count',
    from: stage(undefined, TOTAL), seen: both(viewTitle, picture),
    steps: [{ ...inFold('Messages', checkbox('Acknowledgement')), then: /^View \(1 hidden\)/ }],
  },
  {
    name: 'collapse and expand a lane', changes: 'the diagram and the hidden count',
    from: atEnd, seen: both(viewTitle, picture),
    steps: [
      {
        ...inFold('Lanes', checkbox('P2')),
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await page.mouse.click(box.x + 9, (await nameAt(page, 1)).y);
          await page.getByRole('menuitem', { name: 'collapse this lane' }).click();
        },
        then: /^View \(1 hidden\)/,
      },
      { ...inFold('Lanes', checkbox('P2')), then: /^View \// },
    ],
  },
  {
    name: 'move a lane', changes: 'the order of the lanes',
    from: atEnd, seen: lanes,
    steps: [
      {
        mouse: async (page) => {
          const [a, b] = [await nameAt(page, 0), await nameAt(page, 1)];
          await drag(a, { x: a.x, y: b.y + 16 })(page);
        },
        keys: all(keyOn(at('#diagram')), key('ArrowDown', 'Alt+ArrowDown')),
        then: /^(?!P1 P2 P3)/,
      },
    ],
  },
  {
    name: 'search', changes: 'the match count and the diagram',
    from: atEnd, seen: both(textOf('.search .hits'), picture),
    steps: [
      {
        mouse: all(inMenu(VIEW_MENU, 'Search…').mouse, searchIsFocused, (page) => page.keyboard.type('kind:send')),
        keys: all(key('/'), searchIsFocused, (page) => page.keyboard.type('kind:send')),
        then: /^4 matches/,
      },
    ],
    after: key('Escape'),
  },
  {
    name: 'send a request', changes: 'the event count and the diagram',
    from: atEnd, seen: both(eventCount, picture),
    steps: [afterOpening('Request', inMenu('Choose a request', /^P1: send/, /^(?!15 )\d+ /))],
    after: showPanes,
  },
  {
    name: 'add a line to the script', changes: 'the process status',
    from: atEnd, seen: faults,
    steps: [
      {
        mouse: all(inMenu('Tools', 'Script').mouse, (page) => expect(scriptText(page)).toBeFocused(), (page) => page.keyboard.type('crash P2'), key('Enter')),
        keys: all(key('`'), (page) => expect(scriptText(page)).toBeFocused(), (page) => page.keyboard.type('crash P2'), key('Enter')),
        then: /crashed/,
      },
    ],
    after: key('Escape'),
  },
  {
    name: 'crash and restart a process from its lane menu', changes: 'its status and lane',
    from: atEnd, seen: both(faults, picture),
    steps: [onLane(/^Crash/, /^up \| crashed \| up/), onLane(/^Restart/, /^up \| up \| up/)],
  },
  {
    name: 'pause and resume a process', changes: 'its status and lane',
    from: atHalf, seen: both(faults, picture),
    steps: [
      afterOpening(NETWORK, inTurn([press(inSection(NETWORK, 'More…')), inMenu('Pause a process', 'Pause P3')], /^up \| up \| paused/)),
      inTurn([inMenu('Pause a process', 'Resume P3')], /^up \| up \| up/),
    ],
    after: all(click(inSection(NETWORK, 'Less')), showPanes),
  },
  {
    name: 'partition and heal the network', changes: 'the network description and the hatching',
    from: then(atHalf, (page) => showView(page, 'System')), seen: both(textOf('.system p.sr'), picture),
    steps: [
      { ...inMenu('Partition', 'Isolate P1', /^(?! \/)/), touch: all(tap(named(NETWORK)), inMenu('Partition', 'Isolate P1').touch!, showPanes) },
      { ...press(named('Heal'), /^ \//), touch: all(tap(named(NETWORK)), tap(named('Heal')), showPanes) },
    ],
  },
  {
    name: 'lose messages', changes: 'the number beside the slider',
    from: atHalf, seen: (page) => page.getByRole('textbox', { name: 'Loss in %' }).inputValue(),
    steps: [
      {
        mouse: (page) => dragSlider(page, slider('Loss')(page), 0.5),
        keys: keyOn(slider('Loss'), 'ArrowRight', 'ArrowRight'),
        then: /^(5\d|4\d|2)$/,
      },
    ],
  },
  {
    name: 'drop a message in transit', changes: 'the messages in the System view',
    from: flying, seen: both(tokens, picture), steps: [onToken(/^Drop/, /^ \//)],
  },
  {
    name: 'duplicate a message in transit', changes: 'the messages in the System view',
    from: flying, seen: tokens, steps: [onToken(/^Duplicate/, / \| /)],
  },
  {
    name: 'delay a message in transit', changes: 'its arrival time',
    from: flying, seen: tokens, steps: [onToken(/^Delay by 50 ms/, /arrives at 660 ms/)],
  },
  {
    name: 'undo and redo', changes: 'the process status',
    from: then(atEnd, async (page) => {
      await page.evaluate(() => window.lightcone.act({ crash: { node: 'P2' } }));
      await expect.poll(() => faults(page)).toBe('up | crashed | up');
    }),
    seen: faults,
    steps: [
      { mouse: click(undoButton), keys: key('Control+z'), then: 'up | up | up' },
      { mouse: inMenu('Menu', 'Redo').mouse, keys: key('Control+Shift+z'), then: 'up | crashed | up' },
    ],
  },
  {
    name: 'switch branches', changes: 'the branch name',
    from: branched, seen: branchName,
    steps: [{ ...inMenu(/^Branch: /, /^main/, 'main'), keys: key('['), touch: inTool('Branches', named('Open main')).touch! }],
    after: showPanes,
  },
  {
    name: 'compare two branches', changes: 'the description of the first difference',
    from: branched, seen: textOf('.compare p'),
    steps: [inTool('Branches', named('Compare main with the current branch'), /^First difference at 60 ms/)],
    after: showPanes,
  },
  {
    name: 'turn on a switch', changes: 'the warning about the broken protocol',
    from: then(atEnd, (page) => expandSection(page, 'Rules')), seen: textOf('.broken'),
    steps: [
      {
        mouse: click((page) => page.locator('.breaks .switch input[type="checkbox"]').first()),
        keys: keyOn((page) => page.locator('.breaks .switch input[type="checkbox"]').first(), 'Space'),
        then: /^Broken on purpose/,
      },
    ],
    after: click(inSection('Rules', 'Less')),
  },
  {
    name: 'open another scenario', changes: 'the scenario and its summary',
    from: (page) => start(page, '#lab=vector-clocks&scenario=textbook'),
    seen: both(scenarioTitle, textOf('.description span')),
    steps: [inMenu(/^Scenario: /, 'Concurrent events', /^Concurrent events \/ (?!Watch how knowledge)/)],
  },
  {
    name: 'start and close the guide', changes: 'the step heading',
    from: atHalf, seen: textOf('section.guide > .step'),
    steps: [
      press(named('Guide'), /\w/),
      press(named('Close the guide'), ''),
    ],
  },
  {
    name: 'export the diagram', changes: 'the downloaded file',
    from: async (page) => {
      await atHalf(page);
      saved = '';
      page.once('download', (download) => (saved = download.suggestedFilename()));
    },
    seen: async () => saved,
    steps: [
      inTurn([{ ...press(named('Export…')), touch: inMenu('Menu', 'Export…').touch! }, press(inExport('Save file'))], /\.png$/),
    ],
    after: key('Escape'),
  },
  {
    name: 'open a file', changes: 'the title in the scenario menu',
    from: atHalf, seen: scenarioTitle,
    steps: [
      (() => {
        const choose = (by: Do): Do => async (page) => {
          const [chooser] = await Promise.all([page.waitForEvent('filechooser'), by(page)]);
          const content = JSON.stringify({ ...TALK, title: 'From a file' });
          await chooser.setFiles({ name: 'a.json', mimeType: 'application/json', buffer: Buffer.from(content) });
        };
        return {
          mouse: choose(all(click(named('Menu')), click(at('.actions label.file')))),
          keys: choose(all(keyOn(named('Menu'), 'Enter'), keyOn(at('.actions label.file input'), 'Enter'))),
          then: 'From a file',
        };
      })(),
    ],
  },
  {
    name: 'toggle the theme', changes: 'the colours',
    from: atHalf, seen: both(attribute(at('html'), 'data-theme'), picture),
    steps: [
      { ...inMenu('Menu', 'Dark theme', /^dark/), keys: key('t') },
      { ...inMenu('Menu', 'Light theme', /^light/), keys: key('t') },
    ],
  },
  {
    name: 'close and reopen a panel', changes: 'its visibility',
    from: atHalf,
    seen: async (page) => ((await region(page, 'Rules').isVisible()) ? 'open' : 'closed'),
    steps: [
      { ...inFold('Panels', checkbox('Rules')), then: 'closed' },
      inTurn([press(named(VIEW_MENU)), { mouse: click(panels), keys: keyOn(panels, 'Enter') }, press(named('Reset layout'))], 'open'),
    ],
  },
  {
    name: 'share a link', changes: 'the toast',
    from: atHalf, seen: textOf('.notice span'),
    steps: [{ ...inMenu('Menu', 'Copy link'), ...link }],
  },
  {
    name: 'open and close the help', changes: "the dialog's visibility",
    from: atHalf, seen: async (page) => ((await page.getByRole('dialog').isVisible()) ? 'shown' : 'hidden'),
    steps: [
      { ...inMenu('Menu', 'Help and shortcuts', 'shown'), keys: key('?') },
      { mouse: click((page) => page.getByRole('dialog').locator('.close')), keys: key('Escape'), touch: tap((page) => page.getByRole('dialog').locator('.close')), then: 'hidden' },
    ],
  },
];

const half = ACTIONS.length / 2;
for (const [part, list] of [ACTIONS.slice(0, half), ACTIONS.slice(half)].entries()) {
  test(`by mouse, part ${part + 1}`, async ({ page }) => {
    await walk(page, 'mouse', list);
  });

  test(`by keys, part ${part + 1}`, { tag: '@full' }, async ({ page }) => {
    await walk(page, 'keys', list);
  });
}

// The model's tests cover the page's shortcuts.
test('by the keys that components handle', async ({ page }) => {
  const names = ['seek', 'pan and return to the current time', 'compare two events', 'add a line to the script', 'undo and redo', 'open a file'];
  const list = ACTIONS.filter((a) => names.includes(a.name));
  expect(list).toHaveLength(names.length);
  await walk(page, 'keys', list);
});

test('by touch', { tag: '@only-phone' }, async ({ page }) => {
  const list = ACTIONS.filter((a) => a.steps.every((s) => s.touch));
  expect(list.length).toBeGreaterThanOrEqual(15);
  await walk(page, 'touch', list);
});
