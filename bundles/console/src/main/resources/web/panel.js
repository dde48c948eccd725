// A panel shows the present, or says that it cannot. Everything that shows the member's state is one.
// It is read again after the user's own action, and when the heartbeat tells of another's change. Apart from the first,
// it reads for at most a fifth of the time. When a read fails, is slow or has to wait, the panel says so above what it
// last showed. When the user has lost the right to read, it shows nothing else.
import { action, bad, failure, h, kept, muted, update } from "./dom.js";
import { news, SILENCE_MILLIS } from "./heartbeat.js";

const CHECK_MILLIS = 200;
const RETRY_MILLIS = 2000;
// Each refusal is a line in the audit log.
const REFUSED_RETRY_MILLIS = 30000;
const REST_MILLIS_MAX = 20000;
// Longer than the rest after a read that has waited for a member which does not answer.
const BEHIND_MILLIS_MAX = 10000;

/** The options of a panel of users and roles, whose changes begin a new epoch. */
export const ON_ACCESS_CHANGE = { every: Infinity };

class Panel {
  constructor(read, render, every) {
    Object.assign(this, { read, render, every, reading: false, failed: false, epoch: -1, drawn: null });
    this.notice = h("div");
    this.content = h("div", {}, muted("Loading…"));
  }

  isBehind() {
    return this.every ? Date.now() - this.began >= this.every : this.revision !== news.revision;
  }

  isDue() {
    return this.epoch !== news.epoch || ((this.isBehind() || this.failed) && Date.now() >= this.restsUntil);
  }

  check() {
    if (!this.reading && this.isDue()) this.refresh();
    else if (this.drawn !== null) this.markIfLate(Date.now() - this.began);
  }

  markIfLate(age) {
    if (this.reading && age > SILENCE_MILLIS) this.mark(bad("Still reading. This may be out of date."));
    else if (this.isBehind() && !this.failed && age > BEHIND_MILLIS_MAX)
      this.mark(bad("Reading is slow. This may be out of date."));
  }

  mark(notice) {
    update(this.notice, notice);
    this.content.classList.toggle("stale", Boolean(notice));
  }

  async refresh() {
    Object.assign(this, { reading: true, began: Date.now(), epoch: news.epoch, revision: news.revision });
    let rest;
    try {
      this.draw(await this.read());
      rest = Math.min(REST_MILLIS_MAX, 4 * (Date.now() - this.began));
      this.failed = false;
    } catch (error) {
      const refused = error.status === 403;
      if (refused || this.drawn === null) {
        update(this.content);
        this.drawn = null;
      }
      this.mark(failure(error));
      rest = refused ? REFUSED_RETRY_MILLIS : RETRY_MILLIS;
      this.failed = true;
    }
    Object.assign(this, { reading: false, restsUntil: Date.now() + rest });
  }

  draw(data) {
    const text = JSON.stringify([data]);
    if (text !== this.drawn) update(this.content, this.render(data));
    this.drawn = text;
    this.mark(null);
  }
}

/** A panel that is not on the page does nothing, so none has to be stopped. */
function checkPanels() {
  if (!document.hidden) for (const element of document.querySelectorAll(".panel")) element.panel.check();
}

setInterval(checkPanels, CHECK_MILLIS);

/**
 * `read()` gives plain data. `render(data)` is called when that differs, and its result goes through `update`: a form,
 * a folder or another panel in it must be `kept`. A panel of something else than keys, users and roles is read `every`
 * so many milliseconds.
 */
export function panel(read, render, { every, id } = {}) {
  const state = new Panel(read, render, every);
  const element = h("div", { class: "panel", id }, state.notice, state.content);
  element.panel = state;
  setTimeout(() => element.isConnected && state.check());
  return element;
}

/**
 * A list that grows a page at a time. `read(pages)` gives `{items, more}`. `render(item)` gives an entry's content,
 * which stays as it is while the item's `name` is in the list.
 */
export function listPanel(read, render, empty, options) {
  let pages = 1;
  const extend = () => void pages++;
  const entry = (item) => kept(item.name, h("li", {}, render(item)));
  const list = ({ items, more }) =>
    items.length ? [h("ul", {}, items.map(entry)), more && action("Show more", h("div"), extend)] : muted(empty);
  return panel(() => read(pages), list, options);
}

/** What `listPanel` reads, from a whole list. */
export const firstPages = (all, pages, size = 200) => ({
  items: all.slice(0, pages * size),
  more: all.length > pages * size,
});

/** Lets several panels share a read that is under way. */
export function shared(read) {
  let running = null;
  return () => (running = running || read().finally(() => (running = null)));
}
