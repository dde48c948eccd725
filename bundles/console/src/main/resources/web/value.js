// One key: its live value, the editor and the history.
import { v3, watch } from "./api.js";
import { decode, fromHex, fromText, hexId, plainText, show, toHex } from "./bytes.js";
import {
  action,
  ask,
  bad,
  button,
  DANGER,
  field,
  fill,
  folder,
  good,
  h,
  load,
  muted,
  paged,
  row,
  size,
} from "./dom.js";
import { diff, formats } from "./formats.js";

const HISTORY_PAGE = 10;

export function viewer(bytes) {
  const text = h("pre", { id: "value", tabindex: 0 });
  const buttons = formats(bytes).map(([name, render]) =>
    button(name, (event) => {
      buttons.forEach((each) => each.setAttribute("aria-pressed", each === event.target));
      load(text, render);
    }),
  );
  buttons[0].click();
  const encrypted = bytes.startsWith("k8s:enc:") && muted("Kubernetes has encrypted this value.");
  return bytes ? [row(buttons), encrypted, text] : muted("The value is empty.");
}

async function changes(before, after) {
  const runs = [];
  for (const [sign, line] of await diff(before, after)) {
    if (!runs.length || runs[runs.length - 1].sign !== sign) runs.push({ sign, text: "" });
    runs[runs.length - 1].text += `${sign} ${line}\n`;
  }
  return h(
    "pre",
    { tabindex: 0 },
    runs.map(({ sign, text }) => h({ "+": "ins", "-": "del", " ": "span" }[sign], {}, text)),
  );
}

/** Walks back from a version to the key's creation, or to the last compaction. */
function history(latest) {
  return paged(async (cursor) => {
    const items = [];
    let kv = cursor || latest;
    while (kv && items.length < HISTORY_PAGE) {
      const shown = kv;
      const title = `Revision ${kv.mod_revision}, version ${kv.version}`;
      if (kv.version === "1")
        return { items: [...items, folder(`${title} (created)`, () => changes("", decode(shown.value)))] };
      let previous;
      try {
        [previous] = (await v3("kv/range", { key: kv.key, revision: kv.mod_revision - 1 })).kvs;
      } catch (error) {
        if (!error.message.includes("compacted")) throw error;
        const whole = folder(title, () => changes(decode(shown.value), decode(shown.value)));
        return { items: [...items, whole, muted("Earlier versions have been compacted.")] };
      }
      items.push(folder(title, () => changes(decode(previous.value), decode(shown.value))));
      kv = previous;
    }
    return { items, next: kv };
  });
}

/** Applies an operation only if the key is still as it was read. */
async function unlessChanged(key, kv, operation) {
  const compare = [{ key: btoa(key), target: "MOD", result: "EQUAL", mod_revision: kv ? kv.mod_revision : 0 }];
  if (!(await v3("kv/txn", { compare, success: [operation] })).succeeded) {
    throw new Error(
      "Not applied: someone else has changed this key. Its current value is shown above; start again from that.",
    );
  }
}

function editor(key, kv, close) {
  const bytes = decode(kv && kv.value);
  const text = plainText(bytes);
  const area = h("textarea", { name: "value", spellcheck: "false" }, text === null ? toHex(bytes) : text);
  const outcome = h("div");
  const save = async () => {
    const value = btoa(text === null ? fromHex(area.value) : fromText(area.value));
    await unlessChanged(key, kv, { request_put: { key: btoa(key), value, lease: kv && kv.lease } });
    close(good("Saved."));
  };
  return [
    field(text === null ? "New value, in hex" : "New value", area),
    outcome,
    row(
      action("Save", outcome, save),
      button("Discard", () => close()),
    ),
  ];
}

/** Renders a key, and follows its changes until the signal aborts. */
export async function openKey(key, signal, onWrite) {
  const response = await v3("kv/range", { key: btoa(key) });
  let [kv] = response.kvs || [];
  const [current, state, work] = [h("div"), h("div"), h("div")];
  const draw = () => {
    fill(
      current,
      !kv
        ? muted("This key does not exist.")
        : [
            muted(
              `${size(decode(kv.value).length)} · version ${kv.version} · created at revision ${kv.create_revision}`,
              ` · modified at ${kv.mod_revision}`,
              kv.lease && ` · lease ${hexId(kv.lease)}`,
            ),
            viewer(decode(kv.value)),
          ],
    );
    edit.textContent = kv ? "Edit" : "Create";
    remove.disabled = past.disabled = !kv;
  };
  const edit = button("", () => {
    const existed = Boolean(kv);
    work.turn = null;
    fill(
      work,
      editor(key, kv, (result) => {
        fill(work, result);
        edit.focus();
        if (result && !existed) onWrite();
      }),
    );
    work.querySelector("textarea").focus();
  });
  const past = button("History", () => load(work, async () => h("div", { class: "tree" }, await history(kv))));
  const remove = action(
    "Delete",
    work,
    async () => {
      const seen = kv;
      if (!(await ask("Delete key", `This removes ${show(key)} and its value of ${size(decode(seen.value).length)}.`)))
        return "";
      await unlessChanged(key, seen, { request_delete_range: { key: btoa(key) } });
      onWrite();
      return good("Deleted.");
    },
    DANGER,
  );
  draw();
  watch(
    { key: btoa(key), start_revision: Number(response.header.revision) + 1 },
    signal,
    (event) => {
      kv = event.type === "DELETE" ? undefined : event.kv;
      draw();
    },
    (condition, reason) =>
      fill(
        state,
        condition === "reconnecting" && bad("Live updates are disconnected. Reconnecting…"),
        condition === "ended" && bad(`Live updates have ended: ${reason}. Open the key again.`),
      ),
  );
  return [h("h2", {}, show(key)), state, current, row(edit, past, remove), work];
}
