// The code editor. web/src/platform/editor.rs declares its interface.
import * as cm from './codemirror.js';

/** Time after the last keystroke at which the run is rebuilt. */
const IDLE_MS = 600;
/** In characters. More would leave no room in a narrow editor. */
const HANG_INDENT_MAX = 20;

class TextWidget extends cm.WidgetType {
  constructor(tag, className, text) {
    super();
    Object.assign(this, { tag, className, text });
  }

  eq(other) {
    return other.className === this.className && other.text === this.text;
  }

  toDOM() {
    return Object.assign(document.createElement(this.tag), { className: this.className, textContent: this.text });
  }
}

/** Completes the attributes of `self` that the program uses, and the names that the stub file declares. */
function completions(stub) {
  const declarations = stub.matchAll(/^(?:def (\w+)(?:\[\w+\])?(\(.*\)) -> .*|(\w+): .*)\n\s*"""(.*)"""/gm);
  const builtIn = Array.from(declarations, ([, name, parameters, variable, info]) =>
    ({ label: name ?? variable, detail: parameters?.replace(/: [^,=)]+|, \/(?=,)/g, ''), info }));
  return (context) => {
    const word = context.matchBefore(/[\w.]*/);
    if (/Comment|String/.test(cm.syntaxTree(context.state).resolveInner(context.pos, -1).name)) return null;
    if (/^self\.\w*$/.test(word.text)) {
      const uses = context.state.doc.toString().matchAll(/\bself\.(\w+)|\bdef (\w+)\(self\b/g);
      const names = Array.from(uses).filter((use) => use.index !== word.from).map((use) => use[1] ?? use[2]);
      return { from: word.from + 'self.'.length, options: [...new Set([...names, 'disk'])].map((label) => ({ label })), validFor: /^\w*$/ };
    }
    const isNewName = context.matchBefore(/\b(def|class) +\w*/) || word.text.includes('.');
    const options = builtIn.filter(({ label }) => label.startsWith(word.text));
    return isNewName || (word.text.length < 2 && !context.explicit) ? null : { from: word.from, options, filter: false };
  };
}

/** Decorations that follow the text as it is edited, and a function that replaces them. */
function decorations() {
  const replace = cm.StateEffect.define();
  const field = cm.StateField.define({
    create: () => cm.Decoration.none,
    update: (old, change) => change.effects.find((effect) => effect.is(replace))?.value ?? old.map(change.changes),
    provide: (field) => cm.EditorView.decorations.from(field),
  });
  return [field, (ranges) => replace.of(cm.Decoration.set(ranges, true))];
}

/** A wrapped line continues to the right of its indentation, where it cannot be taken for a statement. */
const hangingIndent = cm.EditorView.decorations.compute(['doc'], ({ doc }) => {
  const lines = Array.from({ length: doc.lines }, (_, index) => doc.line(index + 1));
  const hang = ({ from, text }) =>
    cm.Decoration.line({ attributes: { style: `--hang: ${Math.min(text.search(/[^ ]|$/), HANG_INDENT_MAX) + 4}ch` } }).range(from);
  return cm.Decoration.set(lines.filter(({ text }) => text.startsWith(' ')).map(hang));
});

export function createEditor(parent, text, stub, onType, onEdit, onLine, onGoTo) {
  const [[errorField, setError], [eventField, setEvent]] = [decorations(), decorations()];
  const [comparison, history] = [new cm.Compartment(), new cm.Compartment()];
  // The text that the page knows.
  let known = text;
  // The text that the page has saved. It may not have run it yet.
  let saved = text;
  let timer;
  // The first and last line that are waiting to be scrolled to.
  let wanted;

  function save() {
    const now = view.state.doc.toString();
    if (now === saved) return;
    onType((saved = now));
  }

  function flush() {
    clearTimeout(timer);
    const now = view.state.doc.toString();
    if (now !== known) onEdit((known = now));
  }

  function changed(update) {
    if (update.docChanged) {
      // The marks describe the old text, and a note would be in the cursor's way.
      if (update.transactions.some((change) => change.isUserEvent('input') || change.isUserEvent('delete'))) {
        queueMicrotask(() => view.dispatch({ effects: setEvent([]) }));
      }
      queueMicrotask(save);
      clearTimeout(timer);
      timer = setTimeout(flush, IDLE_MS);
    } else if (update.transactions.some((change) => change.isUserEvent('select'))) {
      // The page may answer with an update, which cannot start inside this one.
      queueMicrotask(() => onLine(cursorLine().number));
    }
  }

  function goToEvent(position) {
    const { number } = view.state.doc.lineAt(position);
    flush();
    onGoTo(number);
    return true;
  }

  const view = new cm.EditorView({
    parent,
    doc: text,
    extensions: [
      cm.lineNumbers({ domEventHandlers: { click: (_, line) => goToEvent(line.from) } }),
      cm.autocompletion({ override: [completions(stub)], defaultKeymap: false, icons: false }),
      history.of(cm.history()), cm.bracketMatching(), cm.indentOnInput(), cm.indentUnit.of('    '),
      cm.pythonLanguage, cm.syntaxHighlighting(cm.classHighlighter),
      // Tab accepts a completion. Enter always starts a new line, since a name such as `state` is complete as it is.
      cm.keymap.of([{ key: 'Tab', run: cm.acceptCompletion }, ...cm.completionKeymap.filter(({ key }) => key !== 'Enter')]),
      cm.keymap.of([{ key: 'F8', run: () => goToEvent(view.state.selection.main.head) }]),
      cm.keymap.of([...cm.defaultKeymap, ...cm.historyKeymap, ...cm.searchKeymap, cm.indentWithTab]),
      cm.EditorView.contentAttributes.of({ 'aria-label': 'Python code. To leave, press Escape and then Tab.', tabindex: '0' }),
      cm.EditorView.lineWrapping, hangingIndent,
      cm.EditorView.scrollHandler.of(scrollToWanted),
      cm.EditorView.updateListener.of(changed),
      // The page opens dropped files.
      cm.EditorView.domEventHandlers({ blur: () => queueMicrotask(flush), drop: (event) => event.dataTransfer.files.length > 0 }),
      errorField, eventField, comparison.of([]),
    ],
  });
  known = view.state.doc.toString();
  addEventListener('lightcone-leaving', flush);

  const line = (number) => view.state.doc.line(Math.max(1, Math.min(number, view.state.doc.lines)));
  const cursorLine = () => view.state.doc.lineAt(view.state.selection.main.head);
  const lineClass = (number, name) => cm.Decoration.line({ class: name }).range(line(number).from);

  // The heights of wrapped lines are only estimates until CodeMirror has drawn them.
  function reveal(number, last = number) {
    wanted = [number, last];
    view.dispatch({ effects: cm.EditorView.scrollIntoView(line(number).from, { y: 'center' }) });
  }

  // Unlike CodeMirror's own scrolling, this leaves the page where it is.
  function scrollToWanted(_, range) {
    const [number, last] = wanted ?? [];
    wanted = undefined;
    if (!number || range.head !== line(number).from) return false;
    const [{ top }, { bottom }, box] = [view.lineBlockAt(line(number).from), view.lineBlockAt(line(last).from), view.scrollDOM];
    const margin = Math.max(0, Math.min(box.clientHeight / 3, (box.clientHeight - (bottom - top)) / 2));
    if (top < box.scrollTop || bottom > box.scrollTop + box.clientHeight) box.scrollTop = top - margin;
    return true;
  }

  return {
    text: () => view.state.doc.toString(),
    cursorLine: () => cursorLine().number,
    show(text) {
      if (text === known) return;
      const old = view.state.doc.toString();
      let from = 0;
      while (from < old.length && old[from] === text[from]) from++;
      // The text may be another program's, which Undo must not lead back to.
      view.dispatch({ changes: { from, to: old.length, insert: text.slice(from) }, effects: history.reconfigure([]) });
      view.dispatch({ effects: history.reconfigure(cm.history()) });
      saved = known = view.state.doc.toString();
      reveal(view.state.doc.lineAt(from).number);
    },
    goTo(number) {
      view.dispatch({ selection: { anchor: line(number).to }, scrollIntoView: true });
      view.focus();
    },
    markError(number, message) {
      // The message goes before the next line: if it follows its own, typing there makes CodeMirror lose the line break.
      const end = line(number).to;
      const [at, side] = end < view.state.doc.length ? [end + 1, -1] : [end, 1];
      const text = cm.Decoration.widget({ widget: new TextWidget('div', 'code-error', message), block: true, side });
      view.dispatch({ effects: setError(message ? [lineClass(number, 'error-line'), text.range(at)] : []) });
      if (message && !view.hasFocus) reveal(number);
    },
    markHandler(json, isSelected) {
      const { line: first, ran, skipped, notes } = JSON.parse(json);
      const note = ([number, text]) => cm.Decoration.widget({ widget: new TextWidget('span', 'line-note', text), side: 1 }).range(line(number).to);
      const lines = [...ran.map((number) => lineClass(number, 'ran-line')), ...skipped.map((number) => lineClass(number, 'skipped-line'))];
      view.dispatch({ effects: setEvent([...lines, ...notes.map(note)]) });
      let last = first;
      while (ran.includes(last + 1) || skipped.includes(last + 1)) last++;
      const isBusy = view.hasFocus || view.state.field(errorField).size > 0;
      if (first && (isSelected || !isBusy)) reveal(first, last);
    },
    compareWith(original) {
      view.dispatch({ effects: comparison.reconfigure([]) });
      if (original === undefined) return;
      view.dispatch({ effects: comparison.reconfigure(cm.unifiedMergeView({ original, mergeControls: false, collapseUnchanged: {} })) });
    },
    destroy() {
      onType = onEdit = onLine = onGoTo = () => {};
      removeEventListener('lightcone-leaving', flush);
      view.destroy();
    },
  };
}
