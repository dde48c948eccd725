// Charts of the history that the member keeps.
import { card, fill, h } from "../dom.js";
import uPlot from "../uplot/uPlot.esm.js";

const HEIGHT = 140;
const MIB = 1 << 20;

/** A title, a divisor, and the labels of the history's series. */
const CHARTS = [
  ["Requests per second", 1, { calls: "gRPC calls", commits: "commits" }],
  ["Request latency (ms)", 1, { requestMean: "mean", requestP99: "p99" }],
  ["WAL fsync (ms)", 1, { fsyncMean: "mean", fsyncP99: "p99" }],
  ["Memory (MiB)", MIB, { heap: "heap", resident: "resident" }],
  ["Watchers", 1, { watchers: "watchers" }],
  ["Database size (MiB)", MIB, { size: "total", sizeInUse: "in use" }],
];

const color = (name) => () => getComputedStyle(document.body).getPropertyValue(name).trim();
const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString("en-GB");

/** The value under the cursor, or else the latest. */
function legendValue(plot, shown, series, at) {
  const value = at === null ? plot.data[series].filter((each) => each !== null).pop() : shown;
  return typeof value === "number" ? value.toLocaleString("en", { maximumFractionDigits: 1 }) : "–";
}

function options(labels) {
  const axis = { stroke: color("--muted"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false } };
  const line = (label, i) => ({
    label,
    width: 2,
    points: { size: 4 },
    stroke: color(i ? "--second" : "--accent"),
    value: legendValue,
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
      { ...axis, size: 46, space: 24 },
    ],
    series: [{ class: "time" }, ...labels.map(line)],
  };
}

function chart([title, divisor, series], signal) {
  const area = h("div", { role: "img", "aria-label": `Chart: ${title}` });
  const columns = (points) => [
    points.map((point) => point.time),
    ...Object.keys(series).map((name) => points.map((point) => (name in point ? point[name] / divisor : null))),
  ];
  const plot = new uPlot(options(Object.values(series)), columns([]), area);
  const resize = () => signal.aborted || plot.setSize({ width: area.clientWidth, height: HEIGHT });
  const resizing = new window.ResizeObserver(() => requestAnimationFrame(resize));
  resizing.observe(area);
  signal.addEventListener("abort", () => {
    resizing.disconnect();
    plot.destroy();
  });
  return { element: card(title, area), draw: (points) => plot.setData(columns(points)) };
}

/** Returns a function that draws the history's points. */
export function charts(element, signal) {
  const all = CHARTS.map((each) => chart(each, signal));
  fill(
    element,
    all.map((each) => each.element),
  );
  return (points) => signal.aborted || all.forEach((each) => each.draw(points));
}
