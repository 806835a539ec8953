package org.carrel.gateway.routing;

import java.util.function.Function;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Answer;
import org.carrel.domain.route.Destination;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Document;
import org.carrel.session.access.Documents;

/// Decides who may read a file at a document's address (docs/adr/0110). There is no lease, so each request is checked
/// against the current audience.
record DocumentRouter(Documents documents, Destination.InSession place) {

    RoutingDecision route(
            ClientIdentity client,
            RawRequest request,
            Identity identity,
            Document document,
            Function<ProxyFailure, RoutingDecision> errorPage) {
        // An expired cookie must not keep a reader from a public document.
        Known reader =
                identity instanceof Known known && known.principal().user() instanceof UserId ? known : Known.ANYBODY;
        boolean isSignedIn = reader.principal().user() instanceof UserId;
        if (!allows(document, reader)) {
            if (!isSignedIn) return errorPage.apply(new ProxyFailure.Unauthenticated(identity));
            Message reason =
                    document.admits(reader.principal()) ? Message.plain(ProxyFailure.UNTRUSTED) : Document.NO_ACCESS;
            return errorPage.apply(new ProxyFailure.Refused(403, reason));
        }
        if (isSignedIn || request.isDocument())
            document.recordVisit(reader.principal().user(), client.remote(request));
        return new RoutingDecision.File(file(request, document, reader));
    }

    private Answer.File file(RawRequest request, Document document, Known reader) {
        // Other items can write a pin, so the trust in its authors does not extend to its files.
        boolean runsScripts = place.ownOrigin() || !document.isPin();
        Answer.File file = new Answer.File(
                document.files(),
                place.stripPrefix(request.path()),
                runsScripts || request.isDocument() ? Answer.File.Use.PAGE : Answer.File.Use.SANDBOXED,
                () -> isStillAllowed(reader));
        if (!runsScripts) file = file.with("Content-Security-Policy", "sandbox");
        if (document.admits(Known.ANYBODY.principal())) return file;
        // The pages of other items are on the same site, so browsers add the reader's cookie to their requests.
        return file.with("Cross-Origin-Resource-Policy", "same-origin").with("X-Frame-Options", "SAMEORIGIN");
    }

    private boolean isStillAllowed(Known reader) {
        return reader.credentialStatus().isValid()
                && documents.find(place.id()).filter(it -> allows(it, reader)).isPresent();
    }

    private boolean allows(Document document, Known reader) {
        Principal principal = reader.principal();
        return document.admits(principal) && (place.ownOrigin() || document.mayShareOriginFor(principal.user()));
    }
}
