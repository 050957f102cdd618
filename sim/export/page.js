// The script of an exported page. Its data are in the element "data":
// {"events": [[number, cause, text, value, message], ...], "messages": {index: [cause, event, text], ...},
//  "asides": {event: [text, ...]}, "range": [from, until] in ns, "padding": pixels before and after the range,
//  "skipped": how many earlier events of the run are not stored}.
(() => {
  const dark = () => document.documentElement.classList.toggle('dark', location.hash === '#dark');
  dark();
  window.addEventListener('hashchange', dark);
  const data = JSON.parse(document.getElementById('data').textContent);
  const events = new Map(data.events.map(e => [e[0], e]));
  const svg = /** @type {SVGSVGElement} */ (document.querySelector('#plot'));
  const scroll = svg.parentElement;
  const all = selector => Array.from(svg.querySelectorAll(selector), element => /** @type {SVGTextElement} */ (element));
  const named = number => 'event ' + (number + (data.skipped || 0));
  const what = document.getElementById('what');
  let picked = 0, zoom = 1;

  const add = (tag, text) => {
    const element = document.createElement(tag);
    element.textContent = text;
    what.append(element);
    return element;
  };
  const chain = number => {
    const out = [];
    for (let e = events.get(number); e && out.length < 1000; e = events.get(e[1])) out.push(e);
    return out;
  };
  const showEvent = number => {
    const event = events.get(number);
    if (!event) return;
    what.textContent = '';
    add('b', named(number) + ': ' + event[2]);
    if (event[4] !== null) add('div', data.messages[event[4]][2]);
    for (const text of data.asides[number] || []) add('div', text);
    if (event[3] !== null) add('pre', JSON.stringify(event[3], null, 1).replace(/\n\s*/g, ' '));
    if (event[1]) {
      const cause = events.get(event[1]);
      const link = add('a', 'caused by ' + named(event[1]) + (cause ? ': ' + cause[2] : ', which is not on this page'));
      if (cause) link.dataset.go = event[1];
    }
  };
  const showMessage = index => {
    const [cause, event, text] = data.messages[index];
    if (event && events.has(event)) return showEvent(event);
    what.textContent = '';
    add('b', text);
    const sender = events.get(cause);
    if (sender) add('a', 'sent in ' + named(cause) + ': ' + sender[2]).dataset.go = cause;
  };
  const pick = number => {
    for (const element of all('.past,.self')) element.classList.remove('past', 'self');
    picked = number;
    svg.classList.toggle('picked', number !== 0);
    if (!number) return;
    const past = chain(number);
    const numbers = new Set(past.map(e => e[0]));
    for (const element of all('[data-e]')) {
      const own = Number(element.dataset.e);
      if (numbers.has(own)) element.classList.add('past');
      if (own === number) element.classList.add('self');
    }
    for (const element of all('[data-m]')) {
      if (numbers.has(data.messages[element.dataset.m][1])) element.classList.add('past');
    }
    showEvent(number);
    if (past.length > 1) add('b', 'what led there, the newest first:');
    for (const e of past.slice(1)) add('a', named(e[0]) + ': ' + e[2]).dataset.go = e[0];
  };
  const reveal = number => {
    const element = all('[data-e="' + number + '"]')[0];
    if (!element) return;
    const box = element.getBBox();
    scroll.scrollLeft = box.x - scroll.clientWidth / 2;
  };

  // A line is thin: what is near the pointer counts too.
  const near = event => {
    for (const [dx, dy] of [[0, 0], [0, 3], [0, -3], [3, 0], [-3, 0], [0, 6], [0, -6], [5, 5], [-5, -5], [5, -5], [-5, 5]]) {
      const element = document.elementFromPoint(event.clientX + dx, event.clientY + dy);
      if (element instanceof SVGElement && svg.contains(element) && (element.dataset.e || element.dataset.m)) return element;
    }
    return null;
  };
  const eventOf = element => {
    if (element.dataset.e) return Number(element.dataset.e);
    const [cause, event] = data.messages[element.dataset.m];
    return events.has(event) ? event : cause;
  };
  svg.addEventListener('mousemove', event => {
    const element = picked ? null : near(event);
    if (!element) return;
    // The details stay in sight from now on. When the page opens, they would cover the lower lanes.
    what.classList.add('follows');
    if (element.dataset.m) showMessage(element.dataset.m); else showEvent(Number(element.dataset.e));
  });
  svg.addEventListener('click', event => {
    const element = near(event);
    what.classList.add('follows');
    pick(element && events.has(eventOf(element)) ? eventOf(element) : 0);
  });
  document.addEventListener('click', event => {
    const go = event.target instanceof HTMLElement && event.target.dataset.go;
    if (go) { pick(Number(go)); reveal(go); }
  });
  document.addEventListener('keydown', event => { if (event.key === 'Escape') pick(0); });

  // The axis and the labels are made for the part that is in view, after each zoom and scroll.
  const width = Number(svg.getAttribute('width'));
  const numberOf = (element, name) => Number(element.getAttribute(name));
  const make = (parent, tag, attributes, text = '') => {
    const element = document.createElementNS(svg.namespaceURI, tag);
    for (const name in attributes) element.setAttribute(name, String(attributes[name]));
    element.textContent = text;
    parent.append(element);
    return element;
  };
  for (const element of all('.tick,.grid')) element.remove();
  const ticks = make(svg, 'g', { id: 'ticks' });
  svg.prepend(ticks);
  const labels = make(svg, 'g', { id: 'labels' });
  const axis = numberOf(all('.axis')[0], 'y1');
  const letter = 7, lineHeight = 12; // of a label, in pixels

  const drawTicks = (left, right) => {
    ticks.textContent = '';
    const [from, until] = data.range;
    const perPixel = Math.max(until - from, 1) / ((width - 2 * data.padding) * zoom);
    const power = 10 ** Math.max(0, Math.floor(Math.log10(perPixel * 110)));
    const step = [1, 2, 5, 10].map(factor => factor * power).find(ns => ns >= perPixel * 110);
    const decimals = Math.max(0, 9 - Math.floor(Math.log10(step) + 1e-9));
    const first = Math.max(from, from + (left - data.padding * zoom) * perPixel);
    for (let time = Math.ceil(first / step) * step; time <= until; time += step) {
      const x = (time - from) / perPixel + data.padding * zoom;
      if (x > right) break;
      const text = (time / 1e9).toFixed(decimals) + 's';
      const half = text.length * letter / 2 + 3;
      make(ticks, 'line', { class: 'grid', x1: x, x2: x, y1: axis, y2: numberOf(svg, 'height') - 6 });
      make(ticks, 'text', { class: 'tick', 'text-anchor': 'middle', x: Math.min(Math.max(x, left + half), right - half), y: axis - 8 }, text);
    }
  };

  const bars = all('rect[data-label]');
  const arrows = all('line[data-label]').map(line => ({
    line, x1: numberOf(line, 'x1'), x2: numberOf(line, 'x2'), y1: numberOf(line, 'y1'), y2: numberOf(line, 'y2'),
  }));
  const drawLabels = (left, right) => {
    labels.textContent = '';
    const taken = [];
    const place = (kind, x, y, text) => {
      const end = x + text.length * letter;
      const collides = other => x < other.end + 4 && other.x < end + 4 && Math.abs(other.y - y) < lineHeight;
      if (x < left || end > right || taken.some(collides)) return false;
      taken.push({ x, end, y });
      make(labels, 'text', { class: kind, x, y }, text);
      return true;
    };
    for (const bar of bars) {
      const begin = Math.max(numberOf(bar, 'x'), left);
      const end = Math.min(numberOf(bar, 'x') + numberOf(bar, 'width'), right);
      if (end < begin) continue;
      const y = numberOf(bar, 'y') + (bar.classList.contains('role') ? 16 : 11);
      // A label loses whole parts, as in "leader, term 3" and "crash: n2", and never half a word.
      const full = bar.dataset.label;
      const brief = full.split(/[,:]/)[0];
      const text = [full, brief].find(one => one.length * letter + 4 <= end - begin);
      if (text) place('small', begin + 3, y, text);
      else if (bar.classList.contains('fault')) place('small', end + 3, y, brief);
    }
    const inView = arrows.filter(arrow => arrow.x2 * zoom >= left && arrow.x1 * zoom <= right);
    svg.classList.toggle('dense', inView.length > (right - left) / 2);
    // Among many arrows nobody could tell which one a label belongs to.
    if (inView.length > (right - left) / 12) return;
    const causes = inView.filter(arrow => arrow.line.classList.contains('past'));
    for (const { line, x1, x2, y1, y2 } of new Set([...causes, ...inView])) {
      if (y1 === y2) continue;
      [.5, .3, .7].some(part => place('label', (x1 + (x2 - x1) * part) * zoom + 4, y1 + (y2 - y1) * part + 3, line.dataset.label));
    }
  };
  const annotate = () => {
    drawTicks(scroll.scrollLeft, scroll.scrollLeft + scroll.clientWidth);
    drawLabels(scroll.scrollLeft, scroll.scrollLeft + scroll.clientWidth);
  };
  scroll.addEventListener('scroll', annotate);

  // Only time is stretched: texts, dots and heads keep their size.
  const stretched = ['x', 'x1', 'x2', 'cx'];
  const remembered = all('line,rect,circle,text').map(element => {
    const first = {};
    for (const name of stretched) if (element.hasAttribute(name)) first[name] = numberOf(element, name);
    if (element.hasAttribute('width') && !element.matches('.sync,.note,.mark')) first.width = numberOf(element, 'width');
    return { element, first };
  });
  const widest = 1e6; // pixels; browsers lose precision beyond it
  // The moment that is `anchor` pixels from the left edge of the frame stays there.
  const stretch = (factor, anchor = scroll.clientWidth / 2) => {
    const fixed = (scroll.scrollLeft + anchor) / zoom;
    zoom = Math.min(Math.max(factor, scroll.clientWidth / width), widest / width);
    for (const { element, first } of remembered) {
      for (const name in first) element.setAttribute(name, String(Math.max(first[name] * zoom, name === 'width' ? 1 : -Infinity)));
    }
    svg.setAttribute('width', String(Math.floor(width * zoom)));
    scroll.scrollLeft = fixed * zoom - anchor;
    annotate();
  };
  document.getElementById('in').onclick = () => {
    stretch(zoom * 2);
    if (picked) reveal(picked);
  };
  document.getElementById('out').onclick = () => stretch(zoom / 2);
  document.getElementById('fit').onclick = () => stretch(0);
  svg.addEventListener('dblclick', event => stretch(zoom * 4, event.clientX - scroll.getBoundingClientRect().left));

  // The page opens with all of the run in the frame. A short run often waits long for its first timer: that time is scrolled out.
  const busy = events.size <= 300 ? all('.e:not(.start),.fault,.op').map(element => element.getBBox().x) : [];
  const lead = busy.length ? Math.max(0, Math.min(...busy) - (width - Math.min(...busy)) / 12) : 0;
  let opened = 1; // the zoom that reopen() chose: if the reader has chosen another, a new size of the frame keeps that
  const reopen = () => {
    if (!scroll.clientWidth) return; // a hidden frame
    stretch(scroll.clientWidth / (width - lead));
    scroll.scrollLeft = lead * zoom;
    opened = zoom;
    annotate();
  };
  document.getElementById('one').onclick = reopen;
  window.addEventListener('resize', () => { if (zoom === opened) reopen(); else annotate(); });
  const begin = document.querySelector('.first [data-go]') || document.querySelector('td.bad ~ td [data-go]');
  if (begin instanceof HTMLElement) pick(Number(begin.dataset.go));
  reopen();
})();
