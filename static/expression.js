// Matches a user's regular expression against a log. Runs in a worker, so that endless backtracking can be stopped.
self.onmessage = ({ data: { text, parser, delimiter, groups } }) => {
  const none = [4294967295, 4294967295];
  try {
    // Five numbers per part: start, end, start and end of its name, and number of matches.
    const parts = [], rows = [];
    let from = 0, name = none;
    const part = (to) => {
      const piece = text.slice(from, to);
      let count = 0;
      for (const found of parser ? piece.matchAll(new RegExp(parser, 'dgm')) : []) {
        if (!found[0]) continue;
        count++;
        for (const at of [found.indices[0], ...groups.map((group) => found.indices.groups[group])]) {
          if (at) rows.push(from + at[0], from + at[1]);
          else rows.push(...none);
        }
      }
      parts.push(from, to, ...name, count);
    };
    for (const found of delimiter ? text.matchAll(new RegExp(delimiter, 'dgm')) : []) {
      if (!found[0]) continue;
      part(found.index);
      from = found.index + found[0].length;
      name = found.indices.groups?.trace ?? none;
    }
    part(text.length);
    const answer = { parts: Uint32Array.from(parts), rows: Uint32Array.from(rows) };
    self.postMessage(answer, [answer.parts.buffer, answer.rows.buffer]);
  } catch (e) {
    self.postMessage({ error: e.message });
  }
};
