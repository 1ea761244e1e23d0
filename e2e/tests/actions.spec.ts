// Forty things that a person does, as a table: what it is called, how it is done with the mouse, how with the keyboard
// alone, with a finger where that is common, and what of it is to be seen. What is seen decides: text, pixels, the
// address. `window.lightcone` only sets the stage. What is done in the diagram itself stands in in-diagram.spec.ts.
import { expect, test } from '../fixtures.ts';
import {
  type Do, type Action, TALK, TOTAL, address, all, at, atEnd, atHalf, attribute, both, branched, click, clickEvent, drag,
  eventAt, faults, fileMenu, flying, inCard, inHeader, inPanel, inView, key, keyOn, lanes, link, moving, nameAt, named, onLane,
  onToken, overDiagram, panel, press, scenarioChooser, shownTime, sight, slider, stage, svgEntry, tap, textOf, then, tokens,
  walk,
} from '../gestures.ts';
import { consoleLine, dragSlider, isSmall, picture, start, tab, undoButton } from '../helpers.ts';

test.use({ colorScheme: 'light' });

/** The address of a run that a link is taken from. */
let saved = '';

const ACTIONS: Action[] = [
  {
    name: 'play and pause', changes: 'the time moves, and stands still again',
    from: stage(0, { ...TALK, until_ms: 9_000 }), seen: moving,
    steps: [
      { mouse: click(named('Play')), keys: key('k'), touch: tap(named('Play')), then: 'moves' },
      { mouse: click(named('Pause')), keys: key('k'), touch: tap(named('Pause')), then: 'stands still' },
    ],
  },
  {
    name: 'one event on, and back', changes: 'the number of events so far',
    from: atHalf, seen: textOf('.now span'),
    steps: [
      { mouse: click(named('One event forward')), keys: key('.'), touch: tap(named('One event forward')), then: /^10 of/ },
      { mouse: click(named('One event back')), keys: key(','), touch: tap(named('One event back')), then: /^9 of/ },
    ],
  },
  {
    name: 'to the end and to the beginning', changes: 'the time',
    from: atHalf, seen: shownTime,
    steps: [
      { mouse: click(named('Go to end')), keys: key('End'), touch: tap(named('Go to end')), then: '120.000 ms' },
      { mouse: click(named('Go to start')), keys: key('Home'), touch: tap(named('Go to start')), then: '0.000 ms' },
    ],
  },
  {
    name: 'change the speed', changes: 'the number between minus and plus',
    from: atHalf, seen: textOf('.speed output'),
    steps: [{ mouse: click(named('Faster')), keys: key('>') }, { mouse: click(named('Slower')), keys: key('<') }],
  },
  {
    name: 'go to an instant', changes: 'the time, and the line that says now',
    from: atEnd, seen: both(shownTime, picture),
    steps: [
      {
        mouse: (page) => dragSlider(page, page.locator('#scrubber'), 0.5),
        keys: keyOn(at('#scrubber'), 'PageDown'),
        touch: async (page) => {
          const box = (await page.locator('#scrubber').boundingBox())!;
          await page.touchscreen.tap(box.x + box.width / 2, box.y + box.height / 2);
        },
        then: /^(?!120\.000)/,
      },
    ],
  },
  {
    name: 'zoom in, and show everything again', changes: 'the frame in the strip, and the diagram',
    from: atEnd, seen: both(sight, picture),
    steps: [
      {
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
          await page.mouse.wheel(0, -300);
        },
        keys: key('+', '+'),
        touch: tap(named('Zoom in')),
      },
      { mouse: click(named('fit')), keys: key('0'), touch: tap(named('fit')), then: /^Showing 0 to 120 of 120 milliseconds/ },
    ],
  },
  {
    name: 'move along the run, and back to now', changes: 'the stretch in sight, and a button that leads back',
    from: then(atEnd, key('+', '+', '+')), seen: both(sight, textOf('.follow')),
    steps: [
      {
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await drag({ x: box.x + 300, y: box.y + 12 }, { x: box.x + 500, y: box.y + 12 })(page);
        },
        keys: keyOn(at('#overview'), 'ArrowLeft', 'ArrowLeft'),
        touch: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await drag({ x: box.x + 120, y: box.y + 12 }, { x: box.x + 250, y: box.y + 12 })(page);
        },
        then: /now$/,
      },
      { mouse: click(at('.follow')), keys: key('f'), touch: tap(at('.follow')), then: /\/ $/ },
    ],
  },
  {
    name: 'light up the cones of an event', changes: 'the inspector says which, the rest of the diagram fades',
    from: atEnd, seen: both(textOf('.inspector h2'), picture),
    steps: [
      {
        mouse: clickEvent('receive'), keys: key('p'),
        touch: async (page) => {
          const { x, y } = await eventAt(page, 'receive');
          await page.touchscreen.tap(x, y);
        },
        then: /^(Selected event|Under the pointer)/,
      },
      { mouse: key('Escape'), keys: key('Escape'), touch: async (page) => {
        const box = (await page.locator('#diagram').boundingBox())!;
        await page.touchscreen.tap(box.x + box.width - 30, box.y + 60);
      } },
    ],
  },
  {
    name: 'compare two events', changes: 'the inspector says how they stand to each other',
    from: atEnd, seen: textOf('.inspector .relation'),
    steps: [
      {
        mouse: all(clickEvent('send', 0), clickEvent('receive', 0)),
        keys: all(keyOn(panel('events'), 'Enter'), keyOn(named('Select event 4'), 'Enter'), keyOn(named('Select event 6'), 'Enter')),
        then: /[→∥]/,
      },
    ],
    after: (page) => page.locator('.tab[data-tab="lab"]').click(),
  },
  {
    name: 'draw a cut', changes: 'a line over the lanes, and whether it is consistent',
    from: atEnd, seen: both(textOf('.cut-bar p'), picture),
    steps: [
      { mouse: all((page) => page.mouse.move(900, 300), click(named('draw a cut'))), keys: key('c'), then: /Consistent/ },
      { mouse: click(named('draw a cut')), keys: key('Escape'), then: /^ \// },
    ],
  },
  {
    name: 'other clocks at the events', changes: 'the labels in the diagram',
    from: atEnd, seen: both(textOf('.toolbar > .segmented [aria-pressed="true"]'), picture),
    steps: [overDiagram('Lamport', /^Lamport/)],
  },
  {
    name: 'the axis by order', changes: 'the diagram, and the address',
    from: atEnd, seen: both(picture, address),
    steps: [{ ...inView(named('order')), then: /&a=order/ }],
  },
  {
    name: 'time downwards', changes: 'lanes are columns, and the address says so',
    from: atEnd, seen: both(attribute(at('#diagram'), 'class'), address),
    steps: [
      { ...inView(named('down')), then: /^down .*&d=down/ },
      { ...inView(named('right')), then: /^(?!down)(?!.*&d=)/ },
    ],
  },
  {
    name: 'hide a sort of messages', changes: 'their arrows are gone, and the menu counts what is left out',
    from: stage(undefined, TOTAL), seen: both(textOf('.toolbar .menu > summary'), picture),
    steps: [{ ...inView((page) => page.getByLabel('acknowledgement', { exact: true }), 'Space'), then: /^view \(1 hidden\)/ }],
  },
  {
    name: 'collapse a lane, and open it', changes: 'the lane is a thin line, and the menu counts it',
    from: atEnd, seen: both(textOf('.toolbar .menu > summary'), picture),
    steps: [
      {
        ...inView((page) => page.locator('.toolbar').getByLabel('P2', { exact: true }), 'Space'),
        mouse: async (page) => {
          const box = (await page.locator('#diagram').boundingBox())!;
          await page.mouse.click(box.x + 9, (await nameAt(page, 1)).y);
        },
        then: /^view \(1 hidden\)/,
      },
      { ...inView((page) => page.locator('.toolbar').getByLabel('P2', { exact: true }), 'Space'), then: /^view \// },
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
    name: 'search', changes: 'the number of hits, and rings around them',
    from: atEnd, seen: both(textOf('.search .hits'), picture),
    steps: [
      {
        mouse: all(click(at('#search')), (page) => page.keyboard.type('kind:send')),
        keys: all(key('/'), (page) => page.keyboard.type('kind:send')),
        then: /^4 matches/,
      },
    ],
  },
  {
    name: 'ask a process for something', changes: 'the run has more events, and the diagram another arrow',
    from: atEnd, seen: both(textOf('.now span'), picture),
    steps: [inPanel('act', at('.card.act .go'), /^(?!12 of)\d+ of/)],
  },
  {
    name: 'ask for many things at once', changes: 'the list of acts has one more, and the run goes on',
    from: atEnd, seen: textOf('.now span'),
    steps: [
      {
        mouse: all(click(at('.card.act details.fold > summary')), click(named('Start'))),
        keys: all(keyOn(at('.card.act details.fold > summary'), 'Enter'), keyOn(named('Start'), 'Enter')),
        then: /^(?!12 of)\d+ of/,
      },
    ],
  },
  {
    name: 'type a line into the console', changes: 'what came of it stands below the line',
    from: atEnd, seen: both(textOf('.console .lines'), faults),
    steps: [
      {
        mouse: all(click(named('Open console')), (page) => expect(consoleLine(page)).toBeFocused(), (page) => page.keyboard.type('crash P2'), key('Enter')),
        keys: all(key('`'), (page) => expect(consoleLine(page)).toBeFocused(), (page) => page.keyboard.type('crash P2'), key('Enter')),
        then: /crash.*crashed/,
      },
    ],
    after: key('Escape'),
  },
  {
    name: 'crash a process and restart it from the menu of its lane', changes: 'its state, and its lane',
    from: atEnd, seen: both(faults, picture),
    steps: [onLane(/^crash/, /^up \| crashed \| up/), onLane(/^restart/, /^up \| up \| up/)],
  },
  {
    name: 'pause a process, and let it go on', changes: 'its state, and its lane',
    from: atHalf, seen: both(faults, picture),
    steps: [
      inPanel('network', named('pause P3'), /^up \| up \| paused/),
      inPanel('network', named('resume P3'), /^up \| up \| up/),
    ],
  },
  {
    name: 'cut the network and heal it', changes: 'the words for the network, and the hatching',
    from: atHalf, seen: both(textOf('.cluster p.sr'), picture),
    steps: [inPanel('network', inCard('network', 'isolate P1')), inPanel('network', inCard('network', 'heal'))],
  },
  {
    name: 'lose messages', changes: 'the number beside the slider',
    from: then(atHalf, (page) => tab(page, 'network')), seen: textOf('.card.network .slider output'),
    steps: [
      {
        mouse: (page) => dragSlider(page, slider('loss')(page), 0.5),
        keys: keyOn(slider('loss'), 'ArrowRight', 'ArrowRight'),
        then: /\| (5\d|4\d|2) %/,
      },
    ],
  },
  {
    name: 'drop a message under way', changes: 'it is gone from the cluster',
    from: flying, seen: both(tokens, picture), steps: [onToken(/^drop/, /^ \//)],
  },
  {
    name: 'duplicate a message under way', changes: 'there are two of it',
    from: flying, seen: tokens, steps: [onToken(/^duplicate/, / \| /)],
  },
  {
    name: 'delay a message under way', changes: 'when it arrives',
    from: flying, seen: tokens, steps: [onToken(/^delay by 50 ms/, /arrives at 660 ms/)],
  },
  {
    name: 'undo and redo', changes: 'what was done is gone, and there again',
    from: then(atEnd, (page) => page.evaluate(() => window.lightcone.act({ crash: { node: 'P2' } }))), seen: faults,
    steps: [
      { mouse: click(undoButton), keys: key('Control+z'), then: 'up | up | up' },
      { mouse: click(named('Redo')), keys: key('Control+Shift+z'), then: 'up | crashed | up' },
    ],
  },
  {
    name: 'go to another branch', changes: 'its name at the foot',
    from: branched, seen: textOf('.branch-menu summary'),
    steps: [
      {
        mouse: all(click(at('.branch-menu summary')), click((page) => page.locator('.branch-menu .drop button').first())),
        keys: key('['),
        touch: all(tap(at('.branch-menu summary')), tap((page) => page.locator('.branch-menu .drop button').first())),
        then: 'main',
      },
    ],
  },
  {
    name: 'compare two branches', changes: 'both diagrams, and the first difference in a sentence',
    from: branched, seen: textOf('.compare p'),
    steps: [
      {
        mouse: all(click(panel('branches')), click(named('Compare main with the current branch'))),
        keys: all(keyOn(panel('branches'), 'Enter'), keyOn(named('Compare main with the current branch'), 'Enter')),
        then: /^Identical until 60 ms/,
      },
    ],
    after: (page) => page.locator('.tab[data-tab="lab"]').click(),
  },
  {
    name: 'delete an act from the list', changes: 'the list is shorter, and the run another one',
    from: atEnd, seen: both(textOf('.list-of-acts .words'), picture),
    steps: [
      {
        mouse: all(click(panel('acts')), click((page) => page.locator('.list-of-acts li').first().getByRole('button', { name: /^Delete/ }))),
        keys: all(keyOn(panel('acts'), 'Enter'), keyOn((page) => page.locator('.list-of-acts li').first().getByRole('button', { name: /^Delete/ }), 'Enter')),
        then: /^(?!.*\|.*\|.*\|)/,
      },
    ],
    after: (page) => page.locator('.tab[data-tab="lab"]').click(),
  },
  {
    name: 'break a rule', changes: 'the page says that it is broken on purpose',
    from: then(atEnd, (page) => tab(page, 'rules')), seen: textOf('.broken'),
    steps: [
      {
        mouse: click((page) => page.locator('.card.breaks .switch input[type="checkbox"]').first()),
        keys: keyOn((page) => page.locator('.card.breaks .switch input[type="checkbox"]').first(), 'Space'),
        then: /^Broken on purpose/,
      },
    ],
  },
  {
    name: 'open another scenario', changes: 'what to watch for, and the diagram',
    from: async (page) => {
      // On a page that is open already the chooser may have the focus, which has a use of its own for Home.
      await start(page, '#lab=vector-clocks&scenario=textbook');
    },
    seen: async (page) => `${await scenarioChooser(page).inputValue()} ${await textOf('.watch span')(page)}`,
    steps: [
      {
        // What a browser shows of a list belongs to the system: the choice is made as the list would report it.
        mouse: (page) => scenarioChooser(page).selectOption({ index: 1 }),
        keys: keyOn(scenarioChooser, 'ArrowDown'),
        touch: (page) => scenarioChooser(page).selectOption({ index: 1 }),
        then: /^(?!textbook)/,
      },
    ],
  },
  {
    name: 'take the guide, and leave it', changes: 'its first step beside the diagram',
    from: atHalf, seen: textOf('section.guide > .step'),
    steps: [
      { mouse: click(at('.to-guide')), keys: keyOn(at('.to-guide'), 'Enter'), touch: tap(at('.to-guide')), then: /\w/ },
      press(named('Close the guide'), ''),
    ],
  },
  {
    name: 'take the diagram away as SVG', changes: 'the browser offers a file',
    from: async (page) => {
      await atHalf(page);
      saved = '';
      page.once('download', (download) => (saved = download.suggestedFilename()));
    },
    seen: async () => saved,
    steps: [
      {
        mouse: all(click(fileMenu), click(svgEntry)),
        keys: all(keyOn(fileMenu, 'Enter'), keyOn(svgEntry, 'Enter')),
        touch: all(tap(fileMenu), tap(svgEntry)),
        then: /\.svg$/,
      },
    ],
  },
  {
    name: 'open a file', changes: 'the chooser says what is open',
    from: atHalf, seen: async (page) => (await scenarioChooser(page).locator('option:checked').textContent()) ?? '',
    steps: [
      (() => {
        const choose = (by: Do): Do => async (page) => {
          const [chooser] = await Promise.all([page.waitForEvent('filechooser'), by(page)]);
          const content = JSON.stringify({ ...TALK, title: 'From a file' });
          await chooser.setFiles({ name: 'a.json', mimeType: 'application/json', buffer: Buffer.from(content) });
        };
        return {
          mouse: choose(all(click(fileMenu), click(at('.actions label.file')))),
          keys: choose(all(keyOn(fileMenu, 'Enter'), keyOn(at('.actions label.file input'), 'Enter'))),
          then: 'From a file',
        };
      })(),
    ],
  },
  {
    name: 'light or dark', changes: 'the colours',
    from: atHalf, seen: both(attribute(at('html'), 'data-theme'), picture),
    steps: [
      { mouse: click(named('Dark theme')), keys: key('t'), touch: inHeader('Dark theme'), then: /^dark/ },
      { mouse: click(named('Light theme')), keys: key('t'), touch: inHeader('Light theme'), then: /^light/ },
    ],
  },
  {
    name: 'close a panel, and open it', changes: 'it is gone, and there again',
    from: atHalf,
    seen: async (page) => ((await page.locator('.card.rules').isVisible()) ? 'open' : 'closed'),
    steps: [
      press(named('Close Rules'), 'closed'),
      {
        mouse: all(click(at('.panels-menu summary')), click(named('Reset layout'))),
        keys: all(keyOn(at('.panels-menu summary'), 'Enter'), keyOn(named('Reset layout'), 'Enter')),
        then: 'open',
      },
    ],
  },
  {
    name: 'share a link', changes: 'a sentence about it, and the address has the run',
    from: atHalf, seen: textOf('.notice span'),
    steps: [{ ...press(named('Share')), touch: inHeader('Share'), ...link }],
  },
  {
    name: 'look up the keys', changes: 'the list of them, and it is gone again',
    from: atHalf, seen: async (page) => ((await page.getByRole('dialog').isVisible()) ? 'shown' : 'hidden'),
    steps: [
      { mouse: click(named('Help and shortcuts')), keys: key('?'), touch: inHeader('Help and shortcuts', 'Help'), then: 'shown' },
      { mouse: click((page) => page.getByRole('dialog').locator('.close')), keys: key('Escape'), touch: tap((page) => page.getByRole('dialog').locator('.close')), then: 'hidden' },
    ],
  },
];

test('there are forty of them, and fifteen are done with a finger as well', () => {
  expect(ACTIONS).toHaveLength(40);
  expect(new Set(ACTIONS.map((a) => a.name)).size).toBe(40);
  expect(ACTIONS.filter((a) => a.steps.every((s) => s.touch)).length).toBeGreaterThanOrEqual(15);
});

const half = ACTIONS.length / 2;
for (const [part, list] of [ACTIONS.slice(0, half), ACTIONS.slice(half)].entries()) {
  for (const way of ['mouse', 'keys'] as const) {
    test(`by ${way}, part ${part + 1}`, async ({ page }) => {
      test.skip(isSmall(page), 'a small screen is for fingers');
      await walk(page, way, list);
    });
  }
}

test('by touch', async ({ page }) => {
  test.skip(!isSmall(page), 'a large screen is for a mouse and keys');
  await walk(page, 'touch', ACTIONS.filter((a) => a.steps.every((s) => s.touch)));
});
