// Makes Swagger UI and RapiDoc show the stable address of a published API. Their calls still go to the reader's own
// session, because the stable address does not accept cookies (ADR 117).
/* global ui */

/** @typedef {Record<string, any>} Spec an OpenAPI document */

/**
 * @param {string} session the session's URL, with a trailing slash
 * @param {string} stable the API's address, with a trailing slash
 * @param {string} hint is shown next to the address
 */
export async function showStableAddress(session, stable, hint) {
  if (document.readyState !== "complete") await new Promise((resolve) => addEventListener("load", () => setTimeout(resolve)));
  // @ts-expect-error FastAPI declares this variable with `const`, so it is not a property of the window.
  const swagger = typeof ui === "object" && ui?.specActions && ui;
  const rapidoc = document.querySelector("rapi-doc[spec-url]");
  if (!swagger && !rapidoc) return;
  sendToSession(session, stable);
  const convert = (/** @type {Spec} */ spec) => withStableAddress(spec, session, stable, hint);
  if (swagger) updateSwagger(swagger, convert);
  else await updateRapidoc(rapidoc, convert);
}

/** @type {(session: string, stable: string) => void} */
function sendToSession(session, stable) {
  const send = window.fetch;
  window.fetch = async (target, options) => {
    const url = target instanceof Request ? target.url : String(target);
    if (!url.startsWith(stable)) return send(target, options);
    const request = new Request(target, options);
    const { method, headers, signal } = request;
    const body = ["GET", "HEAD"].includes(method) ? undefined : await request.arrayBuffer();
    return send(session + url.slice(stable.length), { method, headers, signal, body });
  };
}

/**
 * Replaces the servers that lead to the session. Any other server is the author's choice, and stays.
 * @type {(spec: Spec, session: string, stable: string, hint: string) => Spec}
 */
function withStableAddress(spec, session, stable, hint) {
  const replace = (/** @type {{ url?: string }} */ server) => {
    const address = server.url || session;
    // Decoding restores the braces around server variables.
    const url = URL.canParse(address, session) ? decodeURI(new URL(address, session).href).replace(/\/?$/, "/") : "";
    return url.startsWith(session) ? { description: hint, ...server, url: (stable + url.slice(session.length)).slice(0, -1) } : server;
  };
  if (spec.openapi) return { ...spec, servers: (spec.servers?.length ? spec.servers : [{}]).map(replace) };
  if (spec.host) return spec;
  // OpenAPI 2 has no list of servers.
  const { host, pathname } = new URL(replace({ url: spec.basePath }).url ?? "", session);
  return { ...spec, host, basePath: pathname };
}

/** @type {(swagger: any, convert: (spec: Spec) => Spec) => void} */
function updateSwagger(swagger, convert) {
  let converted = "";
  const update = () => {
    const text = swagger.specSelectors.specStr();
    if (text === converted || swagger.specSelectors.specJson().isEmpty()) return;
    const spec = convert(swagger.specSelectors.specJson().toJS());
    converted = JSON.stringify(spec);
    swagger.specActions.updateSpec(converted);
    if (spec.servers) swagger.oas3Actions.setSelectedServer(spec.servers[0].url);
  };
  // The document may arrive later, or be loaded again. Swagger UI stores its text first, and then parses it.
  swagger.getStore().subscribe(() => queueMicrotask(update));
  update();
}

/** @type {(rapidoc: any, convert: (spec: Spec) => Spec) => Promise<void>} */
async function updateRapidoc(rapidoc, convert) {
  // RapiDoc would otherwise replace the converted document with the one that it is still loading.
  if (!rapidoc.resolvedSpec?.servers) await new Promise((resolve) => rapidoc.addEventListener("spec-loaded", resolve));
  const response = await fetch(rapidoc.getAttribute("spec-url"));
  await rapidoc.loadSpec(convert(await response.json()));
}
