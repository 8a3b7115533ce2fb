// Assigns colours to members and versions.

const PALETTE = ['#4cc9b0', '#6ea8fe', '#f2b65a', '#c792ea', '#f78c9b', '#a3d977', '#5ad1ee', '#f09a62'];

export function color(index) {
  // The golden angle keeps any number of further hues apart.
  return PALETTE[index] ?? `hsl(${(index * 137.5) % 360} 62% 68%)`;
}

const members = new Map();

/** Returns the colour of a member. It stays the same while the page is open, also when others join or leave. */
export function memberColor(id) {
  if (!members.has(id)) {
    members.set(id, color(members.size));
  }
  return members.get(id);
}
