// Sorts and filters the report's tables and draws its treemap. Names are only ever assigned as text.
"use strict";

const HUES = [212, 160, 36, 268, 350, 188, 88, 16];

function append(parent, tag, text = "") {
  const child = parent.appendChild(document.createElement(tag));
  child.textContent = text;
  return child;
}

function formatBytes(bytes) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let unit = 0;
  for (; bytes >= 1000 && unit + 1 < units.length; unit++) bytes /= 1000;
  return `${bytes.toFixed(unit > 0 && bytes < 10 ? 1 : 0)} ${units[unit]}`;
}

function sortBy(heading) {
  const numeric = heading.classList.contains("number");
  const current = heading.getAttribute("aria-sort");
  const descending = current ? current === "ascending" : numeric;
  for (const other of heading.parentNode.cells) other.removeAttribute("aria-sort");
  heading.setAttribute("aria-sort", descending ? "descending" : "ascending");
  const compare = (...rows) => {
    const [a, b] = rows.map((row) => row.cells[heading.cellIndex]);
    return numeric ? a.dataset.sort - b.dataset.sort : a.textContent.localeCompare(b.textContent);
  };
  const body = heading.closest("table").tBodies[0];
  body.append(...[...body.rows].sort((a, b) => (descending ? compare(b, a) : compare(a, b))));
}

const size = (node) => node.live + node.history;
const ancestry = (node) => (node.parent ? [...ancestry(node.parent), node] : [node]);
const fullName = (node) => ancestry(node).map((step) => step.name).join("");

// Each row is [parent, name, keys, live bytes, history bytes]. Parents come before their children.
function buildTree(rows) {
  const nodes = [];
  for (const [parent, name, keys, live, history] of rows) {
    const node = { parent: nodes[parent], name, keys, live, history, children: [] };
    node.parent?.children.push(node);
    nodes.push(node);
  }
  for (const node of nodes.filter((node) => node.children.length > 0)) {
    const rest = { parent: node, name: "(smaller keys)", rest: true, children: [] };
    for (const field of ["keys", "live", "history"]) {
      rest[field] = node.children.reduce((left, child) => left - child[field], node[field]);
    }
    node.children = [...node.children, rest].filter(size).sort((a, b) => size(b) - size(a));
  }
  return nodes;
}

// Lays nodes out in strips along the shorter side. A strip grows while its tiles get squarer.
function* layout(nodes, width, height) {
  const scale = (width * height) / nodes.reduce((sum, node) => sum + size(node), 0);
  const areas = nodes.map((node) => size(node) * scale);
  let [left, top, start] = [0, 0, 0];
  while (start < nodes.length) {
    const vertical = width - left >= height - top;
    const side = vertical ? height - top : width - left;
    const worst = (sum, last) =>
      Math.max(areas[start] / (sum / side) ** 2, (sum / side) ** 2 / areas[last]);
    let [sum, end] = [areas[start], start + 1];
    while (end < nodes.length && worst(sum + areas[end], end) <= worst(sum, end - 1)) {
      sum += areas[end++];
    }
    const thickness = sum / side;
    for (let offset = 0; start < end; start++) {
      const length = areas[start] / thickness;
      const box = vertical
        ? { left, top: top + offset, width: thickness, height: length }
        : { left: left + offset, top, width: length, height: thickness };
      yield [nodes[start], box];
      offset += length;
    }
    if (vertical) left += thickness;
    else top += thickness;
  }
}

// Skips levels that would show one tile covering nearly everything.
function descend(node) {
  const [first] = node.children;
  return first?.children.length > 0 && size(first) >= 0.99 * size(node) ? descend(first) : node;
}

function drawTile(map, node, box) {
  const zoomable = node.children.length > 0;
  const tile = append(map, zoomable ? "button" : "div");
  const keys = `${node.keys.toLocaleString("en")} ${node.keys === 1 ? "key" : "keys"}`;
  const name = fullName(node);
  tile.className = node.rest ? "tile rest" : "tile";
  tile.title = `${name}\n${keys}, ${formatBytes(node.live)} live, ${formatBytes(node.history)} history`;
  for (const [property, pixels] of Object.entries(box)) tile.style[property] = `${pixels}px`;
  tile.style.setProperty("--hue", HUES[(map.childElementCount - 1) % HUES.length]);
  tile.style.setProperty("--history", `${(100 * node.history) / size(node)}%`);
  if (box.width > 44 && box.height > 22) append(tile, "b", node.name);
  if (box.width > 44 && box.height > 40) append(tile, "span", `${formatBytes(size(node))} · ${keys}`);
  if (zoomable) tile.onclick = () => zoom(descend(node));
}

function draw(node) {
  const [path, map] = ["path", "treemap"].map((id) => document.getElementById(id));
  path.replaceChildren();
  for (const step of ancestry(node)) {
    append(path, "button", step.parent ? step.name : "All keys").onclick = () => zoom(step);
  }
  map.textContent = size(node) > 0 ? "" : "The database has no keys.";
  for (const [child, box] of layout(node.children, map.clientWidth, map.clientHeight)) {
    drawTile(map, child, box);
  }
  window.onresize = () => draw(node);
}

// Maps the names that the URL uses to prefixes. Shortened names can be equal, and get a number.
function nameForUrl(nodes) {
  const named = new Map();
  nodes.forEach((node, index) => {
    if (node.parent && node.children.length === 0) return;
    node.urlName = fullName(node) + (named.has(fullName(node)) ? `~${index}` : "");
    named.set(node.urlName, node);
  });
  return named;
}

function filterTables(prefix, text) {
  for (const body of document.querySelectorAll(".searchable tbody")) {
    const rows = [...body.rows];
    const hasKeys = "node" in rows[0].dataset;
    for (const row of rows) {
      const inside = !hasKeys || ancestry(nodes[row.dataset.node]).includes(prefix);
      row.hidden = !inside || !row.cells[0].textContent.toLowerCase().includes(text.toLowerCase());
    }
    const section = body.closest("section");
    const note = section.querySelector(".legend") ?? append(section, "p");
    note.className = "legend";
    note.textContent = `Showing ${rows.filter((row) => !row.hidden).length} of the top ${rows.length}`;
    if (prefix.parent) {
      note.append(hasKeys ? `: those under ${fullName(prefix)}` : ". The totals cover all prefixes.");
    }
  }
}

const parameters = () => new URLSearchParams(location.hash.slice(1));

function urlWith(name, value) {
  const changed = parameters();
  changed.set(name, value);
  return `#${changed}`.replaceAll("%2F", "/");
}

// The URL holds the zoom and the search, so Back, reload and shared links work.
function showUrl() {
  const prefix = prefixes.get(parameters().get("prefix"));
  search.value = parameters().get("search") ?? "";
  draw(prefix ?? descend(nodes[0]));
  filterTables(prefix ?? nodes[0], search.value);
}

function zoom(node) {
  history.pushState(null, "", urlWith("prefix", node.urlName));
  showUrl();
  // Drawing removed the focused button, and keyboard users need a place to continue from.
  document.getElementById("path").lastChild.focus({ preventScroll: true });
}

for (const heading of document.querySelectorAll("th")) heading.onclick = () => sortBy(heading);
const [tree, search] = ["tree", "search"].map((id) => document.getElementById(id));
const nodes = tree ? buildTree(JSON.parse(tree.textContent)) : [];
const prefixes = nameForUrl(nodes);
if (tree) {
  search.oninput = () => {
    history.replaceState(null, "", urlWith("search", search.value));
    showUrl();
  };
  window.onpopstate = showUrl;
  showUrl();
}
