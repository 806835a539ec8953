// The form in which an administrator posts an announcement to all users.
import { list, post, remove } from "./api.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { t } from "./words.js";

const MAX = "400"; // characters

/** @return {Promise<void>} */
export async function announce() {
  const told = await list("/notices").catch(() => []);
  const text = h("textarea", { id: "announce-text", maxlength: MAX, rows: "3", required: true, autofocus: true });
  const until = h("input", { id: "announce-until", type: "datetime-local" });
  const warning = h("input", { id: "announce-warning", type: "checkbox" });
  const form = h(
    "form",
    { onsubmit: say },
    told.length > 0 && h("div", {}, h("p.hint", {}, t("announce.now")), h("ul", {}, ...told.map((/** @type {{ text: string }} */ notice) => h("li", {}, notice.text)))),
    h("div.field", {}, h("label", { for: "announce-text" }, t("announce.text")), text),
    h("div.field", {}, h("label", { for: "announce-until" }, t("announce.until")), until),
    h("label.check", { for: "announce-warning" }, warning, t("announce.warning")),
    h(
      "div.row.end",
      {},
      h("button.quiet.bad", { type: "button", hidden: told.length === 0, onclick: () => done(remove("/notices"), "announce.ended") }, t("announce.end")),
      h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")),
      h("button.primary", {}, t("announce.say")),
    ),
  );
  const box = dialog(t("announce.title"), form);

  /** @param {Event} event */
  function say(event) {
    event.preventDefault();
    const end = until.value ? { until: new Date(until.value).toISOString() } : {};
    done(post("/notices", { text: text.value.trim(), kind: warning.checked ? "warning" : "info", ...end }), "announce.said");
  }

  /** @param {Promise<any>} work @param {string} words the key of the success message */
  async function done(work, words) {
    try {
      await work;
      box.close();
      toast(t(words));
    } catch (trouble) {
      toast(/** @type {Error} */ (trouble).message, "bad");
    }
  }
}
