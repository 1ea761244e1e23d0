// <lightcone-run>: embeds a run in any page. Include this file from the folder that Lightcone is served from:
//
//   <script src="lightcone/lightcone-run.js"></script>
//   <lightcone-run lab="vector-clocks" scenario="concurrent" at-ms="60"></lightcone-run>
//
// docs/embedding.md lists the attributes and events. The element creates an iframe and re-dispatches its messages.
// It contacts no other host, and the iframe posts messages only to this page.
(function () {
  'use strict';

  if (!window.customElements || customElements.get('lightcone-run')) return;

  // The app is in the same folder as this script.
  var folder = document.currentScript && document.currentScript.src
    ? new URL('./', document.currentScript.src).href
    : document.baseURI;
  var KINDS = ['ready', 'time', 'event', 'violation'];
  var USUAL_HEIGHT = '420px';
  // The height includes a caption of one line.
  var CAPTION_PX = 36;
  // Unlike a sentence such as "Loading…", a script has a header, a row, an arrow or a process such as P1.
  var SCRIPT_SIGNS = /^\s*(lab|title|names):? |^\s*\S+\s*:\s|:.*\b(send|recv)\b|->|→|\b[psr]\d/im;

  class LightconeRun extends HTMLElement {
    static get observedAttributes() {
      return ['lab', 'scenario', 'href', 'at-ms', 'live', 'theme', 'panels', 'height', 'title'];
    }

    connectedCallback() {
      this.heard = this.hear.bind(this);
      window.addEventListener('message', this.heard);
      // The parser connects an element before it has read the text inside.
      this.observer = new MutationObserver(() => {
        var page = this.address();
        if (page && page.href !== this.frame.src) this.show();
      });
      this.observer.observe(this, { childList: true, characterData: true, subtree: true });
      this.show();
    }

    disconnectedCallback() {
      this.observer.disconnect();
      window.removeEventListener('message', this.heard);
    }

    attributeChangedCallback(name, before, now) {
      if (!this.isConnected || !this.frame || before === now) return;
      if (name === 'height' || name === 'title') this.dress();
      else this.show();
    }

    /** The script inside the element, without the HTML's indentation. Empty for fallback content. */
    scriptText() {
      if (this.querySelector('a[href]:not(:empty), img, svg, noscript')) return '';
      var lines = this.textContent.replace(/^\s*\n/, '').trimEnd().split('\n');
      var indent = Math.min(...lines.map((line) => line.search(/\S/)).filter((column) => column >= 0));
      var text = lines.map((line) => line.slice(indent)).join('\n');
      return SCRIPT_SIGNS.test(text) ? text : '';
    }

    /** The iframe's URL, or null if it is not a valid HTTP(S) URL. */
    address() {
      var href = this.getAttribute('href');
      var page;
      try {
        page = new URL(href || './', folder);
      } catch (e) {
        return null;
      }
      // Other schemes, such as javascript:, could run code in the host page.
      if (page.protocol !== 'http:' && page.protocol !== 'https:') return null;
      if (!href) {
        var lab = this.getAttribute('lab');
        var scenario = this.getAttribute('scenario');
        var named = lab ? ['lab=' + encodeURIComponent(lab)] : [];
        if (lab && scenario) named.push('scenario=' + encodeURIComponent(scenario));
        var script = lab ? '' : this.scriptText();
        if (script) named.push('script=' + encodeURIComponent(script), 'edition=5');
        page.hash = named.join('&');
      }
      var live = this.getAttribute('live');
      if (live !== null) page.hash += '&live=' + encodeURIComponent(live || '1');
      var asked = ['embed=' + encodeURIComponent(this.getAttribute('panels') || 'diagram,transport')];
      var at = this.getAttribute('at-ms');
      var theme = this.getAttribute('theme');
      if (at) asked.push('at-ms=' + encodeURIComponent(at));
      if (theme) asked.push('theme=' + encodeURIComponent(theme));
      // The iframe may post messages only to this origin. A file: page has none, so it needs '*'.
      asked.push('tell=' + encodeURIComponent(location.origin === 'null' ? '*' : location.origin));
      page.search = '?' + asked.join('&');
      return page;
    }

    /** Rebuilds the iframe from the attributes. */
    show() {
      var root = this.shadowRoot || this.attachShadow({ mode: 'open' });
      var page = this.address();
      root.textContent = '';
      this.frame = document.createElement('iframe');
      this.origin = page ? page.origin : null;
      this.frame.style.cssText = 'display:block;width:100%;height:100%;border:0';
      this.frame.setAttribute('allow', 'clipboard-write');
      if (page) this.frame.src = page.href;
      this.style.display = 'block';
      this.dress();
      root.appendChild(this.frame);
    }

    dress() {
      var height = this.getAttribute('height') || USUAL_HEIGHT;
      var length = /^[0-9.]+$/.test(height) ? height + 'px' : height;
      this.style.height = this.growthPx > 0 && length.endsWith('px') ? `calc(${length} + ${this.growthPx}px)` : length;
      this.frame.title = this.getAttribute('title') || 'Lightcone run';
    }

    hear(e) {
      var said = e.data;
      // Ignore messages from other frames.
      if (!this.frame || e.source !== this.frame.contentWindow || e.origin !== this.origin) return;
      if (said && said.lightcone === 'caption') {
        this.growthPx = said.height - CAPTION_PX;
        this.dress();
      }
      if (!said || typeof said !== 'object' || KINDS.indexOf(said.lightcone) < 0) return;
      var detail = Object.assign({}, said);
      delete detail.lightcone;
      this.dispatchEvent(new CustomEvent('lightcone-' + said.lightcone, { detail: detail, bubbles: true, composed: true }));
    }
  }

  customElements.define('lightcone-run', LightconeRun);
})();
