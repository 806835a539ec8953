// Opens the folder that a link names with `carrel-folder`. The toolbar runs this in the editor's page (ADR 119).

const MAX_PATH_LENGTH = 1024;
const POLL_MS = 200;
/** RStudio first restores the workspace, which can take minutes. */
const MAX_POLLS = 3000;
const VSCODE_DATA = "/.local/share/code-server";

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

/**
 * RStudio has no URL for a folder, so this uses the function through which its other windows call R (RemoteServer.java).
 * @param {string} path
 */
async function openInRStudio(path) {
  const rstudio = /** @type {any} */ (window);
  const isReady = () => rstudio.sendRemoteServerRequest && document.getElementById("rstudio_console_input");
  for (let polls = 0; !isReady() && polls < MAX_POLLS; polls++) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  const response = await new Promise((onResponse) => rstudio.sendRemoteServerRequest(window, "rpc", "execute_r_code", [rCode(path)], false, true, null, { onResponse }));
  if (response.result !== "TRUE") throw new Error("R did not open the folder");
}

/**
 * The path is written as numbers, so that no name can become code. `setwd` goes through the console, where it waits
 * for a running command.
 * @param {string} path
 */
function rCode(path) {
  return [
    "base::local(envir = base::new.env(parent = base::as.environment('tools:rstudio')), {",
    `folder <- rawToChar(as.raw(c(${new TextEncoder().encode(`~/${path}`).join()})))`,
    "project <- list.files(folder, '[.]Rproj$', full.names = TRUE)",
    "if (!dir.exists(folder)) return(FALSE)",
    "is_folder <- function(other) !is.null(other) && normalizePath(other) == normalizePath(folder)",
    "if (length(project) == 1 && !is_folder(.rs.api.getActiveProject())) .rs.api.openProject(project) else {",
    "if (!is_folder(getwd())) .rs.api.sendToConsole(paste0('setwd(', deparse(folder), ')'))",
    ".rs.api.filesPaneNavigate(folder)",
    "}",
    "TRUE})",
  ].join("\n");
}
