package org.carrel.feature.secrets;

import java.util.Locale;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindTrait;
import org.carrel.session.kind.SessionPackages;

/// Decides whether an app's sessions and jobs receive their owners' personal secrets (ADR 124).
enum SecretDelivery {
    ALWAYS,
    /// The editor loads packages or files that somebody other than an administrator may have chosen.
    IF_APPROVED,
    /// Administrators can join the editor's sessions without the owner's approval.
    ADMINS_ENTER,
    /// The editor's sessions belong to a separate RStudio Server, or share an account.
    UNSUPPORTED,
    NO_EDITOR;

    static SecretDelivery to(App app, AppKinds kinds) {
        if (!kinds.has(app.kind(), KindTrait.KEEPS_FILES)
                || app.launching().published().isPresent()
                || app.service().isPresent()) return NO_EDITOR;
        if (app.attachment().isPresent() || app.storage().isPresent()) return UNSUPPORTED;
        if (app.audience().sharing().administrators()) return ADMINS_ENTER;
        return app.program().source().isPresent()
                        || !SessionPackages.environments(app).isEmpty()
                ? IF_APPROVED
                : ALWAYS;
    }

    boolean happens(boolean isApproved) {
        return this == ALWAYS || this == IF_APPROVED && isApproved;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
