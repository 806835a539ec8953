/// Who belongs to the cluster and who is silent: discovery, joining, gossip and failure detection, on Apache Pekko.
/// Begin with `Membership`; when to join, found or merge is decided in `domain/membership`, and
/// `PhiFailureDetector` says how surprising a silence is.
package org.carrel.cluster.membership;
