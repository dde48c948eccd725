// This member's /metrics.
import { send } from "./http.js";

/** Empty while the bundle `metrics` is stopped. */
export async function metrics() {
  const text = await send("../metrics").then(
    (response) => response.text(),
    () => "",
  );
  return text
    .split("\n")
    .map((line) => /^(\w+)(\{.*\})? (\S+)$/.exec(line))
    .filter(Boolean)
    .map(([, name, labels, value]) => ({ name, labels: labels || "", value: Number(value) }));
}

export const total = (samples, name) =>
  samples.reduce((sum, sample) => (sample.name === name ? sum + sample.value : sum), 0);
