package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;

/// The operations on published apps, shared by all APIs. They check permissions and write the audit log. When a call
/// returns, its change is on this node's disk and has been replicated to the responding nodes. Every method may block.
public interface Publishing {
    /// @param who the user. The calling API must already have authenticated the user and checked the token's scope
    /// @param head the request, for the audit log
    record Actor(Principal who, RequestHead head) {
        /// Returns whether the request carries a content key, which may only write pins.
        public boolean isItem() {
            return who.callingItem().isPresent();
        }
    }

    /// The progress of a deployment.
    /// @param lines the log, starting at the requested line
    /// @param next the line to request next; no more lines follow once the deployment has ended
    record Task(PublishedApp app, Deployment deployment, List<String> lines, int next) {}

    /// @throws PublishRefusal if the user may not publish; the message explains how to get permission
    void requirePublisher(Principal who) throws PublishRefusal;

    boolean mayPublish(Principal who);

    /// Returns the user's name. For a content key, returns the owner in whose name the item writes pins.
    UserId nameOf(Principal who);

    /// Returns the maximum size of a bundle.
    long maxBundleBytes();

    /// Returns the versions of `r`, `python` or `quarto` on the nodes that can build.
    List<String> toolVersions(String tool) throws InterruptedException;

    /// Returns whether sessions share the portal's web origin. In this mode, an app's audience can open the app
    /// only if an administrator has marked it as trusted.
    boolean isPathMode();

    /// Returns the apps that the user owns, oldest first. If the user has the scope `admin`, returns all apps.
    /// For a content key, returns the pins that it may write.
    List<PublishedApp> managed(Principal who);

    /// @param name the app's GUID, numeric ID or catalog name
    /// @throws PublishRefusal with status 404, if the app is not among those that `managed` returns
    PublishedApp find(Principal who, String name) throws PublishRefusal;

    /// Finds an app whose settings the user may change through this node, as an owner or an administrator.
    PublishedApp findChangeable(Actor actor, String name) throws PublishRefusal;

    /// Like [#findChangeable], but refuses an administrator who is not an owner. Use this method for anything that can
    /// reveal the app's secrets, such as a change to its code or variables.
    PublishedApp findOwned(Actor actor, String name) throws PublishRefusal;

    /// Records who chose the parameters of the schedule or of a manual run, if the actor is an owner (ADR 114).
    void approveParameters(Actor actor, PublishedApp app, String json, boolean ofSchedule) throws PublishRefusal;

    /// Repeats the decision of [#find] for an open request.
    default boolean maySee(Principal who, String guid) {
        return managed(who).stream().anyMatch(app -> app.guid().equals(guid));
    }

    /// Repeats the decision of [#findChangeable] for an open request.
    default boolean mayChange(Principal who, String guid) {
        return maySee(who, guid) && (who.isAdmin() || mayPublish(who));
    }

    /// Repeats the decision of [#upload] for an open request.
    boolean mayUpload(Actor actor, String name);

    /// Records in the audit log that the user changed one of the app's settings.
    void auditChange(Actor actor, PublishedApp app, String name, Object value);

    /// Creates an app. The name and the title may be empty.
    /// @throws PublishRefusal with status 409, if the user already owns an app with this name
    PublishedApp create(Actor actor, String name, String title) throws PublishRefusal, InterruptedException;

    /// Changes an app's name and title. An empty argument keeps the current value. The app's URL does not change
    /// after its first deployment.
    PublishedApp rename(Actor actor, String app, String name, String title) throws PublishRefusal, InterruptedException;

    /// @param description for the app's tile; may be empty
    PublishedApp describe(Actor actor, String app, String description) throws PublishRefusal, InterruptedException;

    /// Stops a user's session of this app, for example one that runs a version that was rolled back.
    void stopSession(Actor actor, String app, String session) throws PublishRefusal, InterruptedException;

    /// Changes the environment variables of future sessions.
    /// @param changes the new values; an empty value removes the variable
    PublishedApp setVariables(Actor actor, String app, Map<String, Optional<SecretValue>> changes)
            throws PublishRefusal, InterruptedException;

    /// Changes an app's permissions. Only the user's own edits are applied, so concurrent changes by other users
    /// are kept.
    /// @param seen the app as the user saw it before editing
    /// @param wanted the permissions that the user submitted
    PublishedApp permit(Actor actor, PublishedApp seen, Permissions wanted) throws PublishRefusal, InterruptedException;

    /// Returns whether the settings allow public apps.
    boolean allowsVisitors();

    /// @throws PublishRefusal if the settings do not allow public apps
    default void requireVisitorsAllowed() throws PublishRefusal {
        if (!allowsVisitors())
            throw PublishRefusal.badRequest(
                    "published apps on this server require users to sign in; ask an administrator to set publishing.visitors");
    }

    /// Opens an app to anonymous visitors and all signed-in users, or limits it to its permissions again.
    PublishedApp setPublic(Actor actor, String app, boolean wanted) throws PublishRefusal, InterruptedException;

    /// Describes what a change of an item's owners means for its key and for the pins that it writes.
    List<String> ownerWarnings(PublishedApp before, PublishedApp after);

    /// Returns the pins whose audience includes the holder of a token, oldest first.
    List<PublishedApp> readablePins(Principal who);

    /// Returns false for a version of a pin that a content key has deleted, but that another item still needs.
    boolean isListed(PublishedApp app, AppVersion version);

    /// @param version the ID of a version that is not live
    void deletePinVersion(Actor actor, String app, int version) throws PublishRefusal, InterruptedException;

    /// Marks an app as trusted or untrusted. Only administrators may do this.
    PublishedApp trust(Actor actor, String app, boolean trusted) throws PublishRefusal, InterruptedException;

    /// Deletes an app with its versions and variables, and stops its sessions.
    void delete(Actor actor, String app) throws PublishRefusal, InterruptedException;

    /// Validates a bundle and stores it as the app's next version, without building it.
    /// @param bundle a `tar.gz` archive that contains `manifest.json`. If the user may not upload, the stream is
    ///     not read
    /// @throws IOException if the bundle cannot be read completely
    AppVersion upload(Actor actor, String app, InputStream bundle)
            throws PublishRefusal, IOException, InterruptedException;

    /// Starts a deployment without waiting for its build. A version that was already built is deployed immediately.
    /// @param version the version's ID, or empty for the newest version
    /// @param activates true to make the version live, or false to prepare it only for a preview
    Deployment deploy(Actor actor, String app, OptionalInt version, boolean activates)
            throws PublishRefusal, InterruptedException;

    /// Returns a deployment's progress to the publishing client. If the build node stops responding, this method
    /// abandons the deployment, so that the client gets a final result.
    /// @param first the first log line to return, starting at 0
    /// @param wait how long to wait until that line appears or the deployment ends, at most 5 seconds
    Task await(Principal who, String deployment, int first, Duration wait) throws PublishRefusal, InterruptedException;

    /// Returns a deployment's progress to an observer. Unlike `await`, this method does not abandon the deployment
    /// when the build node stops responding.
    Task watch(Principal who, String deployment, int first, Duration wait) throws PublishRefusal, InterruptedException;
}
