package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.RequestHead;

/// What can be done to published apps, by whatever interface. It checks who may, and writes the audit log. A change is
/// on this machine's disk, and known to the others that answer, when its call returns. All of it may block.
public interface Publishing {
    /// @param who  proved by the caller, with the scope that its interface wants
    /// @param head of the request, for the audit log
    record Asker(Principal who, RequestHead head) {}

    /// How far a deployment is.
    /// @param lines from the one that was asked for
    /// @param next  which to ask for the next time; there are no more when the deployment doesn't run
    record Task(PublishedApp app, Deployment deployment, List<String> lines, int next) {}

    /// @throws PublishRefusal saying who may
    void requirePublisher(Principal who) throws PublishRefusal;

    boolean mayPublish(Principal who);

    /// Of a bundle.
    long mostBytes();

    /// Whether sessions have no origins of their own, so that only trusted apps reach their audience.
    boolean isPathMode();

    /// What somebody owns; for who has the scope `admin`, all. The oldest first.
    List<PublishedApp> managed(Principal who);

    /// @param name its GUID, its id, or what the catalog calls it
    /// @throws PublishRefusal 404, also where it isn't among `managed`
    PublishedApp find(Principal who, String name) throws PublishRefusal;

    /// Whoever asks: to lead them to its address, where its audience is checked.
    Optional<PublishedApp> byGuid(String guid);

    /// @param name  may be empty
    /// @param title likewise
    /// @throws PublishRefusal 409 where the asker owns one of this name
    PublishedApp create(Asker asker, String name, String title) throws PublishRefusal, InterruptedException;

    /// Its address stays once it was deployed.
    /// @param name  empty: it stays
    /// @param title likewise
    PublishedApp rename(Asker asker, String app, String name, String title) throws PublishRefusal, InterruptedException;

    /// @param description for the app's tile; may be empty
    PublishedApp describe(Asker asker, String app, String description) throws PublishRefusal, InterruptedException;

    /// Stops a user's session of this app, for example one that runs a version that was rolled back.
    void stopSession(Asker asker, String app, String session) throws PublishRefusal, InterruptedException;

    /// For sessions that begin from now on.
    /// @param changes one without a value is removed
    PublishedApp setVariables(Asker asker, String app, Map<String, Optional<SecretValue>> changes)
            throws PublishRefusal, InterruptedException;

    /// What others have changed since stays.
    /// @param seen by who made `wanted` of its permissions
    PublishedApp permit(Asker asker, PublishedApp seen, Permissions wanted) throws PublishRefusal, InterruptedException;

    /// By administrators.
    PublishedApp trust(Asker asker, String app, boolean trusted) throws PublishRefusal, InterruptedException;

    /// With its versions and variables; its sessions end.
    void delete(Asker asker, String app) throws PublishRefusal, InterruptedException;

    /// Checks a bundle and keeps it as the next version. Nothing is built yet.
    /// @param bundle a `tar.gz` with a `manifest.json`; not read where the asker may not upload
    /// @throws IOException when it can't be read to its end
    AppVersion upload(Asker asker, String app, InputStream bundle)
            throws PublishRefusal, IOException, InterruptedException;

    /// Returns at once. A version that was built before is live then.
    /// @param version   its id; empty: the newest
    /// @param activates else it is only made ready for a preview
    Deployment deploy(Asker asker, String app, OptionalInt version, boolean activates)
            throws PublishRefusal, InterruptedException;

    /// For the client that waits for a deployment: where its builder stays silent it is given up, so that the client
    /// has an answer.
    /// @param first line that is wanted, from 0
    /// @param wait  at most, for that line or the end; up to 5 s
    Task await(Principal who, String deployment, int first, Duration wait) throws PublishRefusal, InterruptedException;

    /// The same for who only looks on.
    Task watch(Principal who, String deployment, int first, Duration wait) throws PublishRefusal, InterruptedException;
}
