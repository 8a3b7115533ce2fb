// The buckets view: every bucket with its options and its size.

import { get } from './api.js';
import { h, pill, route, show, table } from './dom.js';
import { bytes, count, duration, words } from './format.js';

export function bucketsView() {
  const content = h('section.card', { id: 'buckets' });
  const element = h('div', {},
    h('h1', {}, 'Buckets', h('span.note', {}, 'sizes are estimates for one copy of the data')), content);

  async function refresh() {
    show(content, await get('buckets'), buckets => buckets.length === 0
      ? h('p.note', {}, 'This cluster has no buckets yet. An application creates one by opening it.')
      : table(['Name', 'Holds', 'N / R / W', 'Options', '>Keys', '>Size'], buckets.map(bucketRow)));
  }

  return { element, refresh };
}

function bucketRow({ name, options, keys, bytes: size }) {
  return [
    h('a.name', { href: route('keys', { bucket: name }) }, name),
    contents(options),
    `${options.replicas} / ${options.readQuorum} / ${options.writeQuorum}`,
    h('div.pills', {}, optionLabels(options).map(label => pill(label))),
    count(keys),
    bytes(size),
  ];
}

/** Says what kind of data a bucket holds. */
export function contents(options) {
  if (options.linearizable) {
    return 'registers or locks';
  }
  if (options.counters) {
    return 'counters';
  }
  return options.partitionKeys ? 'two-part keys or sets' : 'values';
}

function optionLabels(options) {
  const quorumBucket = !options.linearizable;
  return [
    quorumBucket && !options.counters && words(options.conflicts),
    quorumBucket && `${words(options.quorums)} quorums`,
    options.durability === 'FSYNC' && 'fsync',
    options.expireAfter !== null && `expires after ${duration(options.expireAfter)}`,
    options.maxBytes !== null && `at most ${bytes(options.maxBytes)} per node`,
    options.keepChanges !== null && `keeps changes for ${duration(options.keepChanges)}`,
  ].filter(Boolean);
}
