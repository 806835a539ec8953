// Changing users or creating tokens requires re-authentication, so that an unattended or foreign page cannot do it.
import { Trouble, facts, hasProved, prove } from "./api.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { secretField } from "./passwordfield.js";
import { t } from "./words.js";

/**
 * Runs an action. Asks for the password first, unless the page has a confirmation that is still valid.
 * @template T
 * @param {string} user the signed-in user
 * @param {() => Promise<T>} work
 * @return {Promise<T | undefined>} undefined if the user canceled
 */
export async function proven(user, work) {
  // A request without a confirmation would be rejected.
  if (!hasProved()) return (await asked(user)) ? work() : undefined;
  try {
    return await work();
  } catch (trouble) {
    if (!(trouble instanceof Trouble) || trouble.word !== "confirm") throw trouble;
    return (await asked(user)) ? work() : undefined;
  }
}

/**
 * @param {string} user
 * @return {Promise<boolean>}
 */
function asked(user) {
  return new Promise((settle) => {
    const name = h("input", { id: "confirm-user", name: "user", autocomplete: "username", autocapitalize: "none", spellcheck: "false", required: true, value: user });
    const problem = h("p.bad", { role: "alert" });
    const no = h("button.plain", { type: "button" }, t("frame.cancel"));
    const { again, password: kept } = facts();
    if (kept === "none") {
      no.textContent = t("frame.close");
      const box = dialog(t("confirm.title"), h("p", {}, t("account.password.none")), h("div.row.end", {}, no));
      no.onclick = () => box.close();
      box.addEventListener("close", () => settle(false));
      return;
    }
    if (again) {
      const box = dialog(t("confirm.title"), h("p", {}, t("confirm.why")), h("div.row.end", {}, no, h("a.button.primary", { href: again + encodeURIComponent(location.pathname + location.search) }, t("confirm.do"))));
      no.onclick = () => box.close();
      box.addEventListener("close", () => settle(false));
      return;
    }
    const form = h(
      "form",
      {},
      h("p", {}, t("confirm.why")),
      problem,
      h("div.field", {}, h("label", { for: "confirm-user" }, t("signin.user")), name),
      secretField("confirm-password", t("signin.password"), "current-password"),
      h("div.row.end", {}, no, h("button.primary", { type: "submit" }, t("confirm.do"))),
    );
    const box = dialog(t("confirm.title"), form);
    const password = /** @type {HTMLInputElement} */ (form.querySelector("#confirm-password"));
    password.focus();
    no.onclick = () => box.close();
    box.addEventListener("close", () => settle(false));
    form.onsubmit = async (/** @type {Event} */ event) => {
      event.preventDefault();
      try {
        await prove(/** @type {HTMLInputElement} */ (name).value, password.value);
        settle(true);
        box.close();
      } catch (trouble) {
        const wrong = trouble instanceof Trouble && trouble.word === "wrong";
        problem.textContent = wrong ? t("signin.problem.wrong") : String(trouble instanceof Error ? trouble.message : trouble);
        password.select();
      }
    };
  });
}
