package org.carrel.base.audit;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The audit log, which records who did what. Adding an entry never blocks or fails. An entry that cannot be written is
/// counted and sent to Carrel's ordinary log.
public interface Audit {
    /// An audit log that discards all entries.
    Audit NONE = entry -> {};

    void note(Entry entry);

    enum EventType {
        /// A user signed in with a password, either on the sign-in page or to create a token.
        SIGN_IN,
        SIGN_OUT,
        /// A signed-in browser was handed over to a session origin.
        HAND_OVER,
        TOKEN_MADE,
        TOKEN_REVOKED,
        /// An administrator added a user, individually or from a class list.
        USER_ADDED,
        /// A user's groups, password or email address changed, or the user was enabled or disabled.
        USER_CHANGED,
        USER_REMOVED,
        /// An invitation link was created, with which a user can choose a password.
        USER_INVITED,
        /// A password was changed by its user or through a link.
        PASSWORD_CHANGED,
        /// A user requested a session.
        SESSION_ASKED,
        SESSION_STARTED,
        /// A user requested that a session be stopped.
        SESSION_STOP,
        SESSION_ENDED,
        /// A session's owner created a sharing link.
        SHARE_MADE,
        /// A user joined another user's session through a sharing link.
        SHARE_JOINED,
        /// A session's owner revoked a link or removed a participant, or a participant left.
        SHARE_ENDED,
        /// An administrator requested to join a session.
        JOIN_ASKED,
        /// A session's owner approved or denied a request to join.
        JOIN_ANSWERED,
        /// An administrator read the log of another user's session.
        LOG_READ,
        NODE_DRAIN,
        /// The number of replicas of a service was set.
        SERVICE_LAUNCH,
        /// The process that served a connection to a TCP front was terminated.
        CONNECTION_END,
        /// A node's metadata was changed.
        NODE_METADATA,
        /// A token for joining the cluster was issued.
        NODE_INVITED,
        /// A machine presented a token to join the cluster.
        NODE_JOIN,
        /// A node was permanently removed from the list of nodes.
        NODE_FORGET,
        /// A node's access to the cluster was revoked.
        NODE_SHUT_OUT,
        /// A revoked node was admitted again.
        NODE_LET_IN,
        /// A home directory was moved to another node.
        HOME_MOVE,
        /// A home directory was restored from its replica after its node failed.
        HOME_RESTORE,
        /// An existing directory was copied into an empty home directory.
        HOME_IMPORT,
        /// A user uploaded, created, renamed, restored or deleted a file or folder through *My files*.
        FILE_CHANGED,
        /// The root user of a node created a backup of the cluster.
        BACKUP,
        /// An administrator added or revoked a temporary increase of a user's limits.
        QUOTA_GRANT,
        /// A pool was resized or drained.
        POOL_CHANGE,
        /// A pool machine was requested for a user.
        MACHINE_WANTED,
        /// A pool machine was released or retired.
        MACHINE_END,
        /// The build of an app's environment was started, or the environment was removed.
        ENVIRONMENT,
        /// A user changed a personal secret, or which editors receive the secrets.
        SECRET,
        /// The content of a read-only group folder was replaced, or a writable one was deleted.
        FOLDER,
        /// An administrator announced or withdrew a notice to all users.
        NOTICE,
        /// Carrel ordered a TLS certificate.
        CERTIFICATE,
        /// An administrator requested a new TLS certificate.
        CERTIFICATE_REQUESTED,
        /// Carrel put a commit of an app's Git branch into service.
        BRANCH_DEPLOYED,
        /// An administrator requested an update of an app from its Git branch.
        BRANCH_REQUESTED,
        /// A course was scheduled, changed or deleted.
        COURSE,
        /// A published app was created, received a new version, or had its title, audience or variables
        /// changed.
        PUBLISHED_CHANGED,
        /// A version of a published app was built or made live.
        PUBLISHED_DEPLOYED,
        PUBLISHED_DELETED,
        PUBLISHED_DOWNLOADED,
        /// A user subscribed to a report, unsubscribed, or changed the address for its emails.
        SUBSCRIPTION,
        SETTINGS_APPLY,
        SETTINGS_READ;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// An audit log entry. It must never contain a password, token, cookie, code or program output.
    /// @param who a user, a Carrel component such as `culler`, or an empty string if unknown
    /// @param outcome `ok`, or a description of the failure
    /// @param more additional fields in order, such as `session`, `app`, `owner`, `token` (only its ID), `from` and
    ///     `request`
    record Entry(
            EventType what,
            String who,
            String outcome,
            Map<String, String> more,
            @Nullable Message reasonMessage) {
        public static final String OK = "ok";

        public static Entry of(EventType what, Object who, String outcome) {
            return new Entry(what, who.toString(), outcome, Map.of(), null);
        }

        public static Entry of(EventType what, Object who, Message outcome) {
            return of(what, who, outcome.text()).explainedBy(outcome);
        }

        /// Lets pages translate the sentence that the outcome contains.
        public Entry explainedBy(Message reason) {
            return new Entry(what, who, outcome, more, reason.toField());
        }

        public Entry with(String name, Object value) {
            Map<String, String> longer = new LinkedHashMap<>(more);
            longer.put(name, value.toString());
            return new Entry(what, who, outcome, longer, reasonMessage);
        }

        /// Returns a copy of this entry with the client's address and the request ID added. The request ID
        /// leads to more details in Carrel's ordinary log.
        public Entry withRequest(RequestHead head) {
            return with("from", head.remote().getHostAddress()).with("request", head.id());
        }
    }
}
