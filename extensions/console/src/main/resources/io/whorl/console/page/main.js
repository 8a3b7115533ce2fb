// Selects the view from the address, and refreshes it and the header while the page is visible.
//
// A view is a function of the address's parameters. It returns its element, and a function that refreshes the element
// from the server.

import { get } from './api.js';
import { bucketsView } from './buckets.js';
import { clusterView } from './cluster.js';
import { memberColor } from './colors.js';
import { pill, show } from './dom.js';
import { plural } from './format.js';
import { keyView } from './key.js';
import { keysView } from './keys.js';
import { trafficView } from './traffic.js';

const REFRESH_MILLIS = 1_000;
const VIEWS = new Map([
  ['cluster', { section: 'cluster', create: clusterView }],
  ['traffic', { section: 'traffic', create: trafficView }],
  ['buckets', { section: 'buckets', create: bucketsView }],
  ['keys', { section: 'buckets', create: keysView }],
  ['key', { section: 'buckets', create: keyView }],
]);

const error = document.getElementById('error');
let currentView;

function navigate() {
  const [name, query] = location.hash.slice(1).split('?');
  const { section, create } = VIEWS.get(name) ?? VIEWS.get('cluster');
  for (const link of document.querySelectorAll('nav a')) {
    link.setAttribute('aria-current', link.dataset.section === section ? 'page' : 'false');
  }
  currentView = create(Object.fromEntries(new URLSearchParams(query)));
  replaceView(currentView.element);
  refreshWhileShown(currentView);
}

/** If the focus was in the old view, it goes to the same control of the new one, or else to the start of the view. */
function replaceView(element) {
  const main = document.getElementById('view');
  const focused = main.contains(document.activeElement) ? document.activeElement : null;
  main.replaceChildren(element);
  if (focused !== null) {
    const successor = document.getElementById(focused.id) ?? main;
    successor.focus({ preventScroll: true });
    successor.setSelectionRange?.(focused.selectionStart, focused.selectionEnd);
  }
}

async function refreshWhileShown(view) {
  while (view === currentView) {
    if (!document.hidden) {
      const failure = await refresh(view);
      if (view === currentView) {
        error.textContent = failure;
        error.hidden = failure === '';
      }
    }
    await new Promise(resolve => setTimeout(resolve, REFRESH_MILLIS));
  }
}

/** Returns the message of a failure, or an empty string. */
async function refresh(view) {
  // A certificate may allow reading keys but not the status, so the view is refreshed even if the header fails.
  const cluster = get('cluster').then(showHeader, failure => {
    showHealth('No status', 'bad');
    throw failure;
  });
  const results = await Promise.allSettled([view.refresh(cluster), cluster]);
  return results.find(result => result.status === 'rejected')?.reason.message ?? '';
}

function showHeader(cluster) {
  cluster.members.forEach(member => memberColor(member.id));
  document.title = `${cluster.name} · Whorl`;
  document.getElementById('cluster-name').textContent = cluster.name;
  if (cluster.warnings.length > 0) {
    showHealth(plural(cluster.warnings.length, 'warning'), cluster.warnings[0].critical ? 'bad' : 'warn');
  } else {
    showHealth(cluster.slotsLeft > 0 ? 'Healthy, rebalancing' : 'Healthy', 'good');
  }
  return cluster;
}

function showHealth(text, tone) {
  show(document.getElementById('health'), text, () => pill(text, tone));
}

addEventListener('hashchange', navigate);
navigate();
