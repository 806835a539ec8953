/// What ShinyProxy (3.x) answered on its portal, answered by Carrel where its settings say `compat: shinyproxy`, so
/// that links, bookmarks and scripts go on working (docs/guide/from-shinyproxy.md, docs/adr/0036). Nothing is
/// decided here: each request becomes one of the REST interface or of the portal's own pages, which know who may do
/// what.
///
/// | request | answer |
/// |---|---|
/// | `GET /app_i/<app>/<instance>/…`, `/app_direct/<app>/…`, `/app_direct_i/…` | people: the portal's `/app/<app>` |
/// | the same with a token, any method | starts the app, waits, then leads to it (307) |
/// | `/app_proxy/<id>/…`, `/api/route/<id>/…` | leads to the session (307) |
/// | `GET /api/proxyspec[/<app>]` | the apps |
/// | `GET /api/proxy[/<id>[/status]]` | sessions; `status?watch=true` waits until it is up |
/// | `POST /api/proxy/<app>`, `POST /app_i/<app>/<instance>` | starts one |
/// | `DELETE /api/proxy/<id>`, `PUT /api/proxy/<id>/status` | stops it |
/// | `POST /heartbeat/<id>` | counts as use |
/// | `/login`, `/logout` | the portal's own |
///
/// JSON is `{"status": "success|fail|error", "data": …}`. A proxy's id is the session's.
package org.carrel.feature.compat.shinyproxy;
