/// Serves the portal, including the sign-in, waiting and error pages and the session toolbar. Start with
/// `PortalPages`, which routes each URL to its page. The pages' files are in `src/main/resources/web`, and their text
/// is in its `messages` folder.
package org.carrel.web.page;
