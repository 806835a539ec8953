// Shows the live log of a build.
import { poll, Trouble } from "./api.js";
import { fill, h } from "./dom.js";
import { said } from "./said.js";
import { at, t } from "./words.js";

/** @typedef {Record<string, any>} Deployment a REST resource */

const WAIT_SECONDS = 5;
const AGAIN_MS = 3000;

/**
 * @param {object} source
 * @param {(build: Deployment) => string} source.path the REST path of a build's log
 * @param {(build: Deployment) => string} source.title
 * @param {string} source.field the field of the log's response that describes the build
 * @param {() => void} ended called when a running build finishes
 */
export function buildLog({ path, title, field }, ended) {
  const heading = h("h2", { id: "build", tabindex: "-1" });
  const outcome = h("p", { role: "status" });
  const lines = h("pre.log", { tabindex: "0", role: "group", "aria-labelledby": "build", lang: "en" });
  const section = h("section.build", { "aria-labelledby": "build", hidden: true }, heading, outcome, lines);
  let shown = "";
  let turns = 0;

  /** @param {Deployment} deployment */
  function show(deployment) {
    if (deployment.id === shown) return;
    shown = deployment.id;
    section.hidden = false;
    heading.textContent = title(deployment);
    lines.replaceChildren();
    tell(deployment);
    read(deployment, ++turns);
  }

  /** @param {Deployment} deployment */
  function tell({ state, error, errorMessage, by, at: begun }) {
    const look = state === "running" ? "starting" : state === "succeeded" ? "ready" : "lost";
    fill(outcome, h(`span.chip.${look}`, {}, t(`build.${state}`)), " ", h("span.soft", {}, `${by}, ${at(begun)}`), error && h("span.cause", {}, said(errorMessage ?? error)));
  }

  /**
   * @param {Deployment} deployment
   * @param {number} turn stops the polling when another build is shown
   */
  async function read(deployment, turn) {
    for (let first = 0; turn === turns; ) {
      const answer = await poll(`${path(deployment)}?first=${first}&wait=${WAIT_SECONDS}`, 404).catch((trouble) => trouble);
      if (turn !== turns || (answer instanceof Trouble && answer.status === 404)) return;
      if (answer instanceof Error) {
        await new Promise((go) => setTimeout(go, AGAIN_MS));
        continue;
      }
      append(answer.lines);
      first = answer.next;
      if (answer[field].state === "running") continue;
      tell(answer[field]);
      if (deployment.state === "running") ended();
      return;
    }
  }

  /** @param {string[]} more */
  function append(more) {
    const isAtEnd = lines.scrollTop + lines.clientHeight >= lines.scrollHeight - 8;
    if (more.length > 0) lines.append(`${more.join("\n")}\n`);
    if (isAtEnd) lines.scrollTop = lines.scrollHeight;
  }

  function hide() {
    section.hidden = true;
    shown = "";
    turns++;
  }

  return { section, show, hide, focus: () => heading.focus() };
}
