/// The formats for sharing a session. `ShareCode` is the code in a sharing link, and `SharingJson` is the form that
/// nodes store and send. The decisions are in `domain.sharing`.
package org.carrel.session.sharing;
