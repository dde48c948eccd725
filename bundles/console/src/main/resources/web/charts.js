// Live charts of the last five minutes, from the differences between two readings of /metrics.
import { total } from "./api.js";
import { card, h } from "./dom.js";
import uPlot from "./uplot/uPlot.esm.js";

const POINTS = 150;
const HEIGHT = 170;

/** Mean and 99th percentile (its bucket's upper bound) in milliseconds; nulls if nothing was observed. */
function latency(before, after, name) {
  const added = new Map();
  let sum = 0;
  for (const [samples, sign] of [
    [after, 1],
    [before, -1],
  ]) {
    for (const sample of samples.filter((each) => each.name.startsWith(name))) {
      const bound = /\ble="([^"]+)"/.exec(sample.labels);
      if (sample.name === `${name}_sum`) sum += sign * sample.value;
      if (bound) added.set(bound[1], (added.get(bound[1]) || 0) + sign * sample.value);
    }
  }
  const all = added.get("+Inf");
  if (!(all > 0)) return [null, null];
  const bounds = [...added.keys()].filter((bound) => bound !== "+Inf");
  const enough = bounds.filter((bound) => added.get(bound) >= 0.99 * all);
  return [(1000 * sum) / all, 1000 * (enough.length ? Math.min(...enough) : Math.max(...bounds))];
}

function chart(title, labels, signal) {
  const color = (name) => () => getComputedStyle(document.body).getPropertyValue(name).trim();
  const axis = { stroke: color("--muted"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false } };
  const area = h("div", { role: "img", "aria-label": `Chart: ${title}` });
  const data = [[], ...labels.map(() => [])];
  const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString("en-GB");
  const plot = new uPlot(
    {
      width: 260,
      height: HEIGHT,
      cursor: { drag: { x: false } },
      scales: {
        x: { range: () => [Math.min(data[0][0] || Infinity, Date.now() / 1000 - 30), Date.now() / 1000] },
        y: { range: (self, min, max) => [0, max * 1.1 || 1] },
      },
      axes: [
        { ...axis, size: 28, space: 80, values: (self, times) => times.map(clock) },
        { ...axis, size: 46 },
      ],
      series: [
        { class: "time", value: (self, time) => (time ? clock(time) : "") },
        ...labels.map((label, i) => ({
          label,
          width: 2,
          spanGaps: true,
          stroke: color(i ? "--second" : "--accent"),
          value: (self, shown, series, at) => {
            const value = at === null ? data[series][data[series].length - 1] : shown;
            return typeof value === "number" ? value.toFixed(1) : "–";
          },
        })),
      ],
    },
    data,
    area,
  );
  const resizing = new window.ResizeObserver(() =>
    requestAnimationFrame(() => plot.setSize({ width: area.clientWidth, height: HEIGHT })),
  );
  resizing.observe(area);
  signal.addEventListener("abort", () => {
    resizing.disconnect();
    plot.destroy();
  });
  const add = (...values) => {
    values.forEach((value, i) => data[i].push(value) > POINTS && data[i].shift());
    plot.setData(data);
  };
  return { element: card(title, area), add };
}

/** Returns a function that takes each reading. */
export function charts(element, signal) {
  let last, requests, latencies, fsyncs;
  return (samples) => {
    const time = Date.now() / 1000;
    if (!last) {
      requests = chart("Requests per second", ["gRPC calls", "commits"], signal);
      latencies = chart("Request latency (ms)", ["mean", "p99"], signal);
      fsyncs = chart("WAL fsync (ms)", ["mean", "p99"], signal);
      element.append(requests.element, latencies.element, fsyncs.element);
    } else {
      const rate = (name) => Math.max(0, total(samples, name) - total(last.samples, name)) / (time - last.time);
      requests.add(time, rate("grpc_server_started_total"), rate("etcd_server_proposals_committed_total"));
      latencies.add(time, ...latency(last.samples, samples, "etcd_server_request_duration_seconds"));
      fsyncs.add(time, ...latency(last.samples, samples, "etcd_disk_wal_fsync_duration_seconds"));
    }
    last = { time, samples };
  };
}
