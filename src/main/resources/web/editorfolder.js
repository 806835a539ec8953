// Opens the folder that a link names with `carrel-folder`. The toolbar runs this in the editor's page (ADR 119).

const MAX_PATH_LENGTH = 1024;
const POLL_MS = 500;
/** RStudio first restores the workspace, which can take minutes. */
const MAX_LOAD_POLLS = 1200;
const MAX_CONSOLE_POLLS = 60;
const VSCODE_DATA = "/.local/share/code-server";

/** `setwd` goes through the console, where it waits for a running command. */
const R_OPEN = [
  "stopifnot(dir.exists(folder))",
  "project <- list.files(folder, '[.]Rproj$', full.names = TRUE)",
  "if (length(project) == 1 && !is_folder(.rs.api.getActiveProject())) { .rs.api.openProject(project); return(FALSE) }",
  "if (!is_folder(getwd())) .rs.api.sendToConsole(paste0('setwd(', deparse(folder), ')'))",
  "TRUE",
];
/** Unlike `filesPaneNavigate`, the command also works before the Files pane has loaded. */
const R_SHOW_FILES = ["if (!is_folder(getwd())) return(FALSE)", ".rs.api.executeCommand('goToWorkingDir')", "TRUE"];

/**
 * @param {string} kind of the session's app
 * @param {string} folder relative to the home
 * @param {URL} root the session's URL
 */
export async function openFolder(kind, folder, root) {
  // RStudio reloads the page when it switches projects.
  const url = new URL(location.href);
  url.searchParams.delete("carrel-folder");
  history.replaceState(history.state, "", url);
  const names = folder.split("/").filter(Boolean);
  if (folder.length > MAX_PATH_LENGTH || names.includes("..")) throw new Error("the folder is not in the home");
  if (document.readyState === "loading") await new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve));
  if (kind === "jupyter") await openInJupyter(names.map(encodeURIComponent).join("/"), root);
  if (kind === "vscode") openInVsCode(names.join("/"), root);
  if (kind === "rstudio") await openInRStudio(names.join("/"));
}

/**
 * @param {string} encodedPath
 * @param {URL} root
 */
async function openInJupyter(encodedPath, root) {
  const { baseUrl = document.body.dataset.baseUrl ?? "", notebookPage, appUrl } = JSON.parse(document.getElementById("jupyter-config-data")?.textContent ?? "{}");
  const server = new URL(baseUrl, root);
  if (!(await fetch(new URL(`api/contents/${encodedPath}?content=0`, server))).ok) throw new Error("no such folder");
  const isLab = appUrl && !notebookPage;
  location.replace(new URL(`${isLab ? "lab/tree" : "tree"}/${encodedPath}`, server));
}

/**
 * VS Code needs an absolute path, and only the location of its data reveals the home.
 * @param {string} path
 * @param {URL} root
 */
function openInVsCode(path, root) {
  const { userDataPath } = JSON.parse(document.getElementById("vscode-workbench-web-configuration")?.dataset.settings ?? "{}");
  if (!userDataPath?.endsWith(VSCODE_DATA)) throw new Error("the home is unknown");
  location.replace(new URL(`?folder=${encodeURIComponent(`${userDataPath.slice(0, -VSCODE_DATA.length)}/${path}`)}`, root));
}

/** @param {string} path */
async function openInRStudio(path) {
  await poll(MAX_LOAD_POLLS, () => "sendRemoteServerRequest" in window && document.getElementById("rstudio_console_input"));
  const staysInProject = await callR(R_OPEN, path);
  if (staysInProject) await poll(MAX_CONSOLE_POLLS, () => callR(R_SHOW_FILES, path));
}

/**
 * RStudio has no URL for a folder, so this uses the function through which its other windows call R (RemoteServer.java).
 * @param {string[]} lines R code with a logical result
 * @param {string} path written as numbers, so that no name can become code
 */
async function callR(lines, path) {
  const code = [
    "base::local(envir = base::new.env(parent = base::as.environment('tools:rstudio')), {",
    `folder <- rawToChar(as.raw(c(${new TextEncoder().encode(`~/${path}`).join()})))`,
    "is_folder <- function(other) !is.null(other) && normalizePath(other) == normalizePath(folder)",
    ...lines,
    "})",
  ].join("\n");
  const { result } = await new Promise((onResponse) => /** @type {any} */ (window).sendRemoteServerRequest(window, "rpc", "execute_r_code", [code], false, true, null, { onResponse }));
  if (!result) throw new Error("R did not open the folder");
  return result === "TRUE";
}

/**
 * @param {number} maxPolls
 * @param {() => unknown} isDone
 */
async function poll(maxPolls, isDone) {
  for (let polls = 0; polls < maxPolls && !(await isDone()); polls++) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
