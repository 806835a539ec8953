package org.carrel.session;

import java.util.OptionalInt;
import org.carrel.domain.app.App;

/// How many warm sessions of an app this node is to keep for users of the whole cluster.
@FunctionalInterface
public interface WarmWanted {
    /// @return empty while the other members aren't known yet: then what is there stays as it is
    OptionalInt of(App app);
}
