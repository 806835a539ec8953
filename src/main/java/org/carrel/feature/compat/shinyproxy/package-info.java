/// Serves the URLs of ShinyProxy 3.x if `compat: shinyproxy` is set, so that links, bookmarks and scripts keep
/// working (docs/guide/from-shinyproxy.md, ADR 36). Start with `ShinyProxyApi`. Each request is translated into a
/// request to Carrel's REST API or portal, which checks the user's permissions.
///
/// | Request | Result |
/// |---|---|
/// | `GET /app_i/<app>/<instance>/…`, `/app_direct/<app>/…`, `/app_direct_i/…` | Sends a browser to `/app/<app>` |
/// | The same paths with a token and any method | Starts the app, waits, and redirects to the session (307) |
/// | `/app_proxy/<id>/…`, `/api/route/<id>/…` | Redirects to the session (307) |
/// | `GET /api/proxyspec[/<app>]` | Returns apps |
/// | `GET /api/proxy[/<id>[/status]]` | Returns sessions; `status?watch=true` waits until the session is ready |
/// | `POST /api/proxy/<app>`, `POST /app_i/<app>/<instance>` | Starts a session |
/// | `DELETE /api/proxy/<id>`, `PUT /api/proxy/<id>/status` | Stops the session |
/// | `POST /heartbeat/<id>` | Counts as activity |
/// | `/login`, `/logout` | Opens the portal's sign-in or sign-out page |
///
/// JSON responses have the form `{"status": "success|fail|error", "data": …}`. A proxy ID is a session ID.
package org.carrel.feature.compat.shinyproxy;
