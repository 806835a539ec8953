package org.carrel.session.access;

import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import org.carrel.base.http.ServedTree;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// The files of a published item at one permanent address: its live version, a preview, or the output of a run. This
/// is a snapshot, so look it up again for each request. No method blocks.
public interface Document {
    Message NO_ACCESS = Message.of("document.no-access", "You do not have access to this document. Ask its owners.");

    /// Returns the ID in the document's URL. No session has this ID.
    SessionId id();

    AppId app();

    /// Returns the last segment of `/app/APP/NAME`.
    String name();

    int version();

    Instant published();

    /// Returns the names of the owners in alphabetical order.
    List<String> ownerNames();

    /// @param reader a user, or `Unnamed.ANYBODY`
    boolean admits(Principal reader);

    /// Applies the trust rule of path mode.
    boolean mayShareOriginFor(Owner reader);

    boolean isPin();

    ServedTree files();

    /// @param from distinguishes the readers who are not signed in
    void recordVisit(Owner reader, InetAddress from);
}
