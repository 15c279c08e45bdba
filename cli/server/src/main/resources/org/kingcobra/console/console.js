"use strict";
// Fetches the page again, and changes only the nodes that differ. Open details, focus and scroll positions stay.
const PAUSE_MILLIS = 2000;
const TIMEOUT_MILLIS = 10000;

function patch(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
    const value = fresh.getAttribute(name);
    if (name === "open" || value === old.getAttribute(name)) continue;
    if (value === null) old.removeAttribute(name);
    else old.setAttribute(name, value);
  }
  // A child is matched by its id, or else by its order among the children of its kind.
  const kind = node => node.id ? "#" + node.id : node.nodeName;
  const unmatched = new Map();
  for (const child of [...old.childNodes].reverse()) {
    if (!unmatched.has(kind(child))) unmatched.set(kind(child), []);
    unmatched.get(kind(child)).push(child);
  }
  const pairs = [...fresh.childNodes].map(child => [unmatched.get(kind(child))?.pop(), child]);
  unmatched.forEach(children => children.forEach(child => child.remove()));
  let next = old.firstChild;
  for (const [kept, child] of pairs) {
    if (kept && kept === next) next = next.nextSibling;
    else old.insertBefore(kept ?? child, next);
    if (kept && !kept.isEqualNode(child)) patch(kept, child);
  }
}

function unfold(element) {
  for (let each = element?.closest("details"); each; each = each.parentElement.closest("details")) each.open = true;
}

// The window scrolls by whole pixels. The rest is carried over, so that the page does not creep.
let roundingPixels = 0;

// Rows may move into a fold, and text above the window may grow. The reader's place is kept in both cases.
function update(fresh) {
  const top = element => element.getBoundingClientRect().top;
  const open = [...document.querySelectorAll(".verdict[open]")].filter(each => !each.parentElement.closest("details:not([open])"));
  const places = scrollY === 0 ? [] : [...open, ...document.querySelectorAll("main [id]")]
      .filter(each => top(each) >= 0 && top(each) < innerHeight && !each.parentElement.closest("details:not([open])"))
      .concat([...document.querySelectorAll("section")].filter(each => top(each) < 0).slice(-1))
      .map(each => [each.id, top(each)]);
  patch(document.getElementById("page"), fresh.getElementById("page"));
  document.title = fresh.title;
  open.forEach(each => unfold(document.getElementById(each.id)));
  for (const [id, before] of places) {
    const element = document.getElementById(id);
    if (element && !element.parentElement.closest("details:not([open])")) {
      const wanted = scrollY + top(element) - before + roundingPixels;
      if (Math.round(wanted) !== Math.round(scrollY)) scrollTo(scrollX, Math.round(wanted));
      roundingPixels = (wanted - scrollY) % 1;
      break;
    }
  }
}

function markStale(reason) {
  document.getElementById("page").className = "stale";
  document.getElementById("freshness").textContent = "Stale";
  document.getElementById("banner").textContent = reason;
  document.title = document.title.replace(/^(Stale: )?/, "Stale: ");
}

let timer;
let isPolling = false;

async function poll() {
  clearTimeout(timer);
  if (isPolling || document.hidden) return;
  isPolling = true;
  try {
    const response = await fetch(location.href, {cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MILLIS)});
    const fresh = new DOMParser().parseFromString(await response.text(), "text/html");
    if (response.status === 503) markStale((fresh.querySelector("#banner b") ?? fresh.body).textContent + " This page may be out of date.");
    else if (response.status === 401) markStale("The token has changed. Open the address that 'kingcobra console' has printed.");
    else if (!response.ok && response.status !== 404) throw new Error(response.statusText);
    else update(fresh);
  } catch {
    markStale("The console does not answer, so this page may be out of date. Check that 'kingcobra console' runs.");
  }
  isPolling = false;
  timer = setTimeout(poll, PAUSE_MILLIS);
}

// A hidden tab costs the group nothing. Its title says that it is not kept up to date.
document.addEventListener("visibilitychange", () => {
  if (document.hidden) markStale("This page was paused while it was hidden. It is being updated.");
  else poll();
});
document.addEventListener("click", event => {
  const link = event.target.closest("a[href^='#']");
  if (link) unfold(document.getElementById(link.hash.slice(1)));
});
// The cookie has the token now, so it need not stay in an address that somebody may copy.
const address = new URL(location.href);
if (address.searchParams.has("token")) {
  address.searchParams.delete("token");
  history.replaceState(null, "", address);
}
unfold(document.getElementById(location.hash.slice(1)));
timer = setTimeout(poll, PAUSE_MILLIS);
const folder = document.querySelector(".brand a").pathname;
if (folder !== "/") localStorage.folder = folder;
