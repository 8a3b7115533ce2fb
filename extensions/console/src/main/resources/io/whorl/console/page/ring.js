// Draws the ring. Each partition is a spoke, and each circle is one rank of the preference lists. The spokes are
// grouped by their members instead of by hash, so that a member's share forms arcs and not noise.

import { memberColor } from './colors.js';
import { svg } from './dom.js';
import { count } from './format.js';

const RADIUS = 250;
const RANKS = [{ outer: 238, inner: 200 }, { outer: 192, inner: 164 }, { outer: 156, inner: 136 }];
const MOVE_RADIUS = 128;
const MAX_SPOKES = 256;

/** The empty angle between two members' arcs, in spokes of the full ring. */
const GROUP_GAP = 2.5;

export function drawRing({ ring, members, moves }) {
  const spokes = arrange(ring);
  const width = Math.min(10, 2 * Math.PI * RANKS[2].inner / spokes.length * 0.72);
  const paths = members.map(() => []);
  for (const { owners, angle } of spokes) {
    owners.forEach((owner, rank) => paths[owner].push(
      `M${point(angle, RANKS[rank].inner)}L${point(angle, RANKS[rank].outer)}`));
  }
  return svg('svg.ring', { viewBox: `${-RADIUS} ${-RADIUS} ${2 * RADIUS} ${2 * RADIUS}`, role: 'img',
    'aria-label': `A ring of ${ring.length} partitions on ${members.length} members` },
  members.map((member, index) => svg(`path.spokes.${member.liveness.toLowerCase()}`,
    { d: paths[index].join(''), 'stroke-width': width, 'data-member': member.id,
      style: { stroke: memberColor(member.id) } },
    svg('title', {}, member.address))),
  moves.map(move => drawMove(move, spokes, members)),
  svg('circle.hub', { r: 58 }),
  svg('text.total', { y: 6 }, count(ring.length)),
  svg('text.caption', { y: 28 }, 'partitions'));
}

/** Sorts the partitions by their members and gives each an angle. A large ring is drawn from a sample. */
function arrange(ring) {
  const step = Math.ceil(ring.length / MAX_SPOKES);
  const sorted = ring.map((owners, partition) => ({ owners, partition })).sort((a, b) => compare(a.owners, b.owners));
  const spokes = sorted.filter((_, index) => index % step === 0);
  const groups = new Set(spokes.map(spoke => spoke.owners[0])).size;
  const gap = groups > 1 && groups <= 24 ? GROUP_GAP * spokes.length / MAX_SPOKES : 0;
  let position = -gap / 2 - 0.5;
  spokes.forEach((spoke, index) => {
    position += spoke.owners[0] === spokes[index - 1]?.owners[0] ? 1 : 1 + gap;
    spoke.angle = 2 * Math.PI * position / (spokes.length + groups * gap);
  });
  return spokes;
}

function compare(first, second) {
  const rank = first.findIndex((owner, index) => owner !== second[index]);
  return rank < 0 ? 0 : first[rank] - (second[rank] ?? -1);
}

/** Draws a curve from a moving partition to the arc of its future owner. */
function drawMove(move, spokes, members) {
  const source = spokes.find(spoke => spoke.partition === move.partition);
  const receiver = members.findIndex(member => member.id === move.to);
  if (!source || receiver < 0) {
    return null;
  }
  const arc = spokes.filter(spoke => spoke.owners[0] === receiver);
  const target = arc[Math.floor(arc.length / 2)]?.angle ?? 0;
  return svg('path.move', { style: { stroke: memberColor(move.to) },
    d: `M${point(source.angle, MOVE_RADIUS)}Q0 0 ${point(target, MOVE_RADIUS)}` });
}

/** The angle 0 is at the top, and angles grow clockwise. */
function point(angle, radius) {
  return `${(radius * Math.sin(angle)).toFixed(1)} ${(-radius * Math.cos(angle)).toFixed(1)}`;
}
