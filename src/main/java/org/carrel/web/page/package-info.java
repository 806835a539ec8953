/// The portal's pages and everything else people see of Carrel itself: sign-in, starts, waiting, the bar beside a
/// session, and what is said when a session can't be reached. Begin with `PortalPages`, which leads each address to its
/// page; the pages themselves lie in `src/main/resources/web`, their words in `messages/` there.
package org.carrel.web.page;
