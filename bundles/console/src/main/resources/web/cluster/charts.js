// Charts of the history that the member keeps.
import { own } from "../api.js";
import { card, h, kept, size } from "../dom.js";
import { panel } from "../panel.js";
import uPlot from "../uplot/uPlot.esm.js";

const HEIGHT = 140;
const POLL_MILLIS = 2000;

/** How a chart writes its values, and the settings of its vertical axis. */
const NUMBERS = { format: (value) => value.toLocaleString("en", { maximumFractionDigits: 1 }), axis: { size: 46 } };
const BYTES = {
  format: size,
  axis: {
    size: 72,
    // Steps that are powers of two give round labels in KiB, MiB and GiB.
    incrs: Array.from({ length: 50 }, (unused, power) => 2 ** power),
    values: (plot, ticks) => ticks.map(size),
  },
};

/** A title, a unit, and the labels of the history's series. */
const CHARTS = [
  ["Requests per second", NUMBERS, { calls: "gRPC calls", commits: "commits" }],
  ["Request latency (ms)", NUMBERS, { requestMean: "mean", requestP99: "p99" }],
  ["WAL fsync (ms)", NUMBERS, { fsyncMean: "mean", fsyncP99: "p99" }],
  ["Memory", BYTES, { heap: "heap", resident: "resident" }],
  ["Watchers", NUMBERS, { watchers: "watchers" }],
  ["Database size", BYTES, { size: "total", sizeInUse: "in use" }],
];

const color = (name) => () => getComputedStyle(document.body).getPropertyValue(name).trim();
const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString("en-GB");

/** The value under the cursor, or else the latest. */
const legendValue = (unit) => (plot, shown, series, at) => {
  const value = at === null ? plot.data[series].filter((each) => each !== null).pop() : shown;
  return typeof value === "number" ? unit.format(value) : "–";
};

function options(unit, labels) {
  const axis = { stroke: color("--muted"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false } };
  const line = (label, i) => ({
    label,
    width: 2,
    points: { size: 4 },
    stroke: color(i ? "--second" : "--accent"),
    value: legendValue(unit),
  });
  return {
    width: 260,
    height: HEIGHT,
    cursor: { drag: { x: false } },
    scales: {
      x: { range: (plot, min, max) => (max ? [Math.min(plot.data[0][0], max - 30), max] : [0, 1]) },
      y: { range: (plot, min, max) => [0, max * 1.1 || 1] },
    },
    axes: [
      { ...axis, size: 28, space: 80, values: (plot, times) => times.map(clock) },
      { ...axis, ...unit.axis, space: 24 },
    ],
    series: [{ class: "time" }, ...labels.map(line)],
  };
}

function chart([title, unit, series], signal) {
  const area = h("div", { role: "img", "aria-label": `Chart: ${title}` });
  const columns = (points) => [
    points.map((point) => point.time),
    ...Object.keys(series).map((name) => points.map((point) => (name in point ? point[name] : null))),
  ];
  const plot = new uPlot(options(unit, Object.values(series)), columns([]), area);
  const resize = () => signal.aborted || plot.setSize({ width: area.clientWidth, height: HEIGHT });
  const resizing = new window.ResizeObserver(() => requestAnimationFrame(resize));
  resizing.observe(area);
  signal.addEventListener("abort", () => {
    resizing.disconnect();
    plot.destroy();
  });
  return { element: card(title, area), draw: (points) => plot.setData(columns(points)) };
}

export function chartsPanel(signal) {
  const all = CHARTS.map((each) => chart(each, signal));
  const cards = all.map((each) => each.element);
  const element = kept("charts", h("div", { class: "charts" }, cards));
  const render = (points) => {
    if (!signal.aborted) all.forEach((each) => each.draw(points));
    return element;
  };
  return panel(() => own("history"), render, { every: POLL_MILLIS });
}
