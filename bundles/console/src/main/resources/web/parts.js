// The drawing of the member's parts: for each core service, the bundles that a call passes, from top to bottom.
import { card, h, muted } from "./dom.js";
import { shortName } from "./stopped.js";

const ROLES = { WRAPS: "wrapper", SERVES: "in use", UNUSED: "not in use" };

/** Marks a bundle that is not Quoin's. */
export const yours = () => h("span", { class: "yours" }, "yours");

const box = ({ bundle, role, own, updated, title }) =>
  h(
    "li",
    { class: `${role.toLowerCase()}${own ? "" : " foreign"}`, title },
    h("span", {}, shortName({ name: bundle })),
    !own && yours(),
    h("small", {}, ROLES[role] + (updated ? ", updated" : "")),
  );

const part = (label, boxes) =>
  h("figure", {}, h("figcaption", {}, label), boxes.length ? h("ol", {}, boxes.map(box)) : muted("Not installed"));

/** `services` is empty while the bundle `server` does not tell its providers. */
export function partsCard(services, bundles) {
  const updated = new Set(bundles.filter((bundle) => bundle.updated).map((bundle) => bundle.name));
  const described = (provider) => ({
    ...provider,
    updated: updated.has(provider.bundle),
    title: `${provider.bundle} ${provider.version}, ranking ${provider.ranking}`,
  });
  const drawn = card(
    "Parts",
    muted(
      "The core services of this member. A call passes each wrapper from the top, and ends at the provider in use.",
    ),
    h(
      "div",
      { class: "parts" },
      services.map(({ label, providers }) => part(label, providers.map(described))),
    ),
  );
  drawn.id = "parts";
  return services.length > 0 && drawn;
}
