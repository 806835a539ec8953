package org.carrel.web.rest;

import java.util.List;

/// Supplies the messages that the portal and the toolbar show to all users. A feature provides the implementation at
/// startup.
@FunctionalInterface
public interface Banners {
    Banners NONE = List::of;

    /// Returns the current banners. The core only compares them with `equals` and sends them to pages as JSON.
    List<?> banners();
}
