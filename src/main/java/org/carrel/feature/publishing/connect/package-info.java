/// What Posit Connect says to those who publish, said by Carrel (docs/guide/publishing-clients.md): rsconnect for R and
/// for Python, Posit Publisher, Quarto.
///
/// `ConnectApi` has the table of calls below `/__api__`; `ConnectAuthenticator` says who asks. What a call does is up
/// to
/// `Publishing`.
///
/// | their word | ours |
/// |---|---|
/// | content, application | published app |
/// | bundle | version |
/// | task | deployment |
/// | API key | token of the scope `publish` |
///
/// The clients need every answer to be JSON with a body, and none to be a redirect. They send fields that are newer
/// than any server, so what isn't known is passed over.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.publishing.connect;
