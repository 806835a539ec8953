/// Serves the Posit Connect API to rsconnect for R and Python, Posit Publisher and Quarto
/// (docs/guide/publishing-clients.md). Start with `ConnectApi`, which lists the routes under `/__api__`.
/// `ConnectAuthenticator` identifies the caller, and `Publishing` does the work.
///
/// | Connect's term | Carrel's term |
/// |---|---|
/// | content, application | published app |
/// | bundle | version |
/// | task | deployment |
/// | API key | token with the scope `publish` |
///
/// The clients require every response to have a JSON body, and do not accept redirects. They may send fields that are
/// newer than the server, so unknown fields are ignored.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.publishing.connect;
