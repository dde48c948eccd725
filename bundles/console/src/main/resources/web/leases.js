// The Leases page.
import { v3 } from "./api.js";
import { decode, hexId, show } from "./bytes.js";
import {
  action,
  ask,
  button,
  card,
  count,
  DANGER,
  field,
  fill,
  form,
  good,
  h,
  input,
  LINK,
  load,
  muted,
  paged,
  plural,
} from "./dom.js";

const PAGE = 200;

function keyList(keys) {
  const rest = keys.length > PAGE ? `\n… and ${count(keys.length - PAGE)} more` : "";
  return (
    keys.length > 0 &&
    h(
      "pre",
      { tabindex: 0 },
      keys
        .slice(0, PAGE)
        .map((key) => show(decode(key)))
        .join("\n"),
      rest,
    )
  );
}

export function leases(main) {
  const [list, outcome] = [h("div", { class: "tree" }), h("div")];
  const detail = h("section", { id: "detail", tabindex: -1 }, muted("Choose a lease."));
  const read = (ID) => v3("lease/timetolive", { ID, keys: true });
  const revoke = async (ID) => {
    const { keys = [] } = await read(ID);
    if (
      !(await ask(
        "Revoke lease",
        `This removes the lease ${hexId(ID)} and deletes its ${plural(keys.length, "key")}.`,
        keyList(keys),
      ))
    )
      return;
    await v3("lease/revoke", { ID });
    fill(detail, good("The lease is revoked."));
    draw();
  };
  const open = (ID) => {
    detail.focus();
    load(detail, async () => {
      const { TTL = 0, grantedTTL, keys = [] } = await read(ID);
      const result = h("div");
      return [
        h("h2", {}, `Lease ${hexId(ID)}`),
        TTL < 0
          ? muted("This lease has expired or does not exist.")
          : [
              muted(`${count(TTL)} of ${count(grantedTTL)} seconds left · ${plural(keys.length, "key")}`),
              keyList(keys),
              action("Revoke", result, () => revoke(ID), DANGER),
              result,
            ],
      ];
    });
  };
  const draw = () =>
    load(list, async () => {
      const all = (await v3("lease/leases")).leases || [];
      return paged(
        (start = 0) => ({
          items: all.slice(start, start + PAGE).map(({ ID }) => button(hexId(ID), () => open(ID), LINK)),
          next: start + PAGE < all.length ? start + PAGE : undefined,
        }),
        "There are no leases.",
      );
    });
  const id = input("lease", { required: true, pattern: "[0-9a-fA-F]{1,16}", title: "Up to 16 hexadecimal digits" });
  const finder = form("Open", outcome, () => open(BigInt(`0x${id.value}`).toString()), field("Lease ID, in hex", id));
  finder.append(button("Refresh", draw));
  fill(main, h("div", { class: "split" }, card("Leases", finder, outcome, list), detail));
  draw();
}
