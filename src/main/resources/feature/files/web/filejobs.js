// Finds the command that runs a file as a job, and the editors in which it can run.

import { list } from "./api.js";
import { t } from "./words.js";

/** @typedef {{ kind: string, command: string[], output?: string }} Plan `kind` is the kind of editor that fits best */

const MAX_STEM = 60;

/** @type {[RegExp, (file: string) => Plan][]} */
const PLANS = [
  [/\.r$/i, (file) => ({ kind: "rstudio", command: ["Rscript", file] })],
  [/\.rmd$/i, (file) => ({ kind: "rstudio", command: ["Rscript", "-e", "rmarkdown::render(commandArgs(TRUE))", file] })],
  [/\.qmd$/i, (file) => ({ kind: "rstudio", command: ["quarto", "render", file] })],
  [/\.py$/i, (file) => ({ kind: "jupyter", command: ["python3", file] })],
  [/\.ipynb$/, notebookPlan],
  [/\.sh$/i, (file) => ({ kind: "", command: ["bash", file] })],
];

// An app on Kubernetes or Slurm has another home directory than the one that this page shows.
const editors = (await list("/apps").catch(() => [])).filter((/** @type {Record<string, any>} */ app) => app.jobs && !app.engine);

/**
 * @param {string} path of a file, relative to the home
 * @return the item for the file's menu, or false if the file cannot run
 */
export function runAction(path) {
  const plan = PLANS.find(([ending]) => ending.test(path))?.[1];
  if (!plan || editors.length === 0) return false;
  const parts = path.split("/");
  const name = parts.pop() ?? "";
  // Without the prefix, a name could be taken for an option.
  const run = async () => (await import("./filejobform.js")).askToRun(parts.join("/"), name, plan(`./${name}`), editors);
  return { label: t("files.job.run"), run };
}

/**
 * Each run writes a new notebook, so that it replaces neither the original nor an earlier result.
 * @param {string} file
 */
function notebookPlan(file) {
  const now = new Date();
  const time = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().replace("T", "-").replace(/:|\..*/g, "");
  // nbconvert expands wildcards in the name of its input, and braces in the name of its output.
  const stem = [...file.replace(/^\.\/|\.ipynb$|[{}]/g, "")].slice(0, MAX_STEM).join("");
  const output = `${stem}-${time}.ipynb`;
  return { kind: "jupyter", output, command: ["python3", "-m", "nbconvert", file.replace(/[*?[]/g, "[$&]"), "--execute", "--to=notebook", `--output=${output}`] };
}
