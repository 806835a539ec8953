// The toolbar's dialog for sharing a session with other users. It is loaded on demand.

const MINUTES = [15, 60, 240, 1440];
const PEOPLE = [1, 2, 5, 10, 20];

/**
 * @param {object} bar provided by the toolbar
 * @param {(key: string, values?: object) => string} bar.say returns the message for a full key
 * @param {(verb: string, body?: object) => Promise<any>} bar.post rejects with a translated reason
 * @param {(tag: string, attributes: object, ...children: any[]) => HTMLElement} bar.element
 * @param {(instant: string) => string} bar.timeOfDay
 * @param {boolean} bar.editsApart whether people in the session do not see each other's edits
 */
export function sharingDialog({ say, post, element, timeOfDay, editsApart }) {
  const trouble = element("p", { class: "trouble", role: "alert" });
  const people = element("ul", { class: "people" });
  const admins = element("p", { class: "soft" }, say("share.admins"));
  const secrets = element("p", { class: "caution" }, say("bar.secrets"));
  const roles = element("fieldset", {}, element("legend", {}, say("share.who")));
  const minutes = choice("share.time", MINUTES, 60, (each) => (each < 60 ? `${each} min` : `${each / 60} h`));
  const places = choice("share.people", PEOPLE, 1, String);
  const made = element("div", { class: "made", hidden: "" });
  const form = element("form", {}, roles, element("div", { class: "row" }, minutes.label, places.label), element("button", { class: "keep" }, say("share.make")));
  const close = act("share.close", () => node.close());
  const all = act("share.end-all", () => post("unshare", {}));
  const node = /** @type {HTMLDialogElement} */ (
    element(
      "dialog",
      { class: "card", "aria-labelledby": "share-title" },
      element("h2", { id: "share-title" }, say("share.title")),
      ...(editsApart ? [element("p", { class: "caution" }, say("share.apart"))] : []),
      secrets,
      people,
      form,
      made,
      trouble,
      admins,
      element("p", { class: "acts" }, close, all),
    )
  );
  form.onsubmit = (event) => {
    event.preventDefault();
    const role = /** @type {HTMLInputElement} */ (roles.querySelector(":checked")).value;
    attempt(async () => show(await post("share", { role, minutes: Number(minutes.select.value), people: Number(places.select.value) })));
  };

  /** @param {any} state the toolbar's state */
  function open(state) {
    roles.replaceChildren(roles.firstChild ?? "", ...state.roles.map((/** @type {string} */ role, /** @type {number} */ i) => radio(role, i === 0, state.roles.length > 1)));
    form.hidden = state.roles.length === 0;
    admins.hidden = !state.adminsEnter;
    secrets.hidden = !state.hasSecrets;
    made.hidden = true;
    trouble.textContent = "";
    update(state);
    node.showModal();
  }

  /** @param {any} state */
  function update({ sharing, names = {} }) {
    const nameOf = (/** @type {string} */ user) => (Object.hasOwn(names, user) ? `${names[user]}, ${user}` : user);
    const { participants = [], links = [] } = sharing ?? {};
    people.replaceChildren(
      ...participants.map((/** @type {any} */ each) =>
        row(`${nameOf(each.user)} ${say(each.role === "view" ? "share.looks" : "share.works")}`, say(each.here ? "share.until" : "share.away", { time: timeOfDay(each.until) }), "share.send-away", { user: each.user }),
      ),
      ...links.map((/** @type {any} */ each) =>
        row(say("share.link", { came: each.came, people: each.people }), say("share.until", { time: timeOfDay(each.until) }), "share.end-link", { link: each.id }),
      ),
    );
    all.hidden = participants.length + links.length < 2;
  }

  /** @param {string} what @param {string} more @param {string} verb @param {object} end */
  function row(what, more, verb, end) {
    const button = act(verb, () => post("unshare", end));
    button.setAttribute("aria-label", `${say(verb)}: ${what}`);
    return element("li", {}, element("span", {}, element("strong", {}, what), " ", more), button);
  }

  /** @param {{ url: string, until: string }} link */
  function show(link) {
    const address = /** @type {HTMLInputElement} */ (element("input", { readonly: "", value: link.url, "aria-label": say("share.address") }));
    const copy = act("share.copy", async () => {
      address.focus();
      address.select();
      // The clipboard requires HTTPS. The user can still copy the selected text.
      await navigator.clipboard?.writeText(link.url).then(() => (copy.textContent = say("share.copied")), () => {});
    });
    copy.className = "keep";
    made.replaceChildren(element("div", { class: "row" }, address, copy), element("p", { class: "soft" }, say("share.once", { time: timeOfDay(link.until) })));
    made.hidden = false;
    address.focus();
    address.select();
  }

  /** @param {string} role @param {boolean} checked @param {boolean} app whether the app supports viewing */
  function radio(role, checked, app) {
    const text = role === "view" ? "share.view" : app ? "share.work-app" : "share.work-all";
    return element("label", {}, element("input", { type: "radio", name: "role", value: role, ...(checked && { checked: "" }) }), element("span", {}, say(text)));
  }

  /** @param {string} key @param {number[]} values @param {number} usual @param {(value: number) => string} written */
  function choice(key, values, usual, written) {
    const select = /** @type {HTMLSelectElement} */ (
      element("select", {}, ...values.map((each) => element("option", { value: each, ...(each === usual && { selected: "" }) }, written(each))))
    );
    return { select, label: element("label", {}, say(key), select) };
  }

  /** @param {string} key @param {() => any} what */
  function act(key, what) {
    const button = element("button", { type: "button" }, say(key));
    button.onclick = () => attempt(what);
    return button;
  }

  /** @param {() => any} what */
  async function attempt(what) {
    trouble.textContent = "";
    try {
      await what();
    } catch (refused) {
      trouble.textContent = refused instanceof Error && !(refused instanceof TypeError) ? refused.message : say("bar.failed");
    }
  }

  return { node, open, update };
}
