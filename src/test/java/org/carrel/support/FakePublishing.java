package org.carrel.support;

import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.Digest;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// A publishing service in path mode with one app, which ada owns and whose first version is live. Every upload is
/// built immediately.
public class FakePublishing implements Publishing {
    public static final String GUID = "0a1b2c3d-0000-4000-8000-000000000001";
    public static final String DEPLOYMENT = "d0";

    public static final Digest DIGEST = new Digest("ab".repeat(32));
    private static final UserId ADA = new UserId("ada");

    private static final AccountNames ACCOUNTS = new ListedAccounts(Accounts.BY_NAME);
    private static final String WRITER = "fake";

    private AppRecord record = AppRecord.create(
            GUID, 1, ACCOUNTS.idOf(ADA), AppNames.of("sales", "Sales", Set.of()), FakeAgent.NOW, WRITER);
    public PublishedApp app = record.view(ACCOUNTS);
    public boolean refusesAdministrators;
    public boolean deleted;
    public final List<String> approvedParameters = new ArrayList<>();

    private final String mode;

    public FakePublishing() {
        this("shiny");
    }

    public FakePublishing(String mode) {
        this.mode = mode;
        addDeployment(addVersion().id(), true);
    }

    private PublishedApp save(AppRecord next) {
        record = next;
        return app = next.view(ACCOUNTS).withVisitors(app.visitors());
    }

    private AppVersion addVersion() {
        int number = app.history().nextNumber();
        Release release = new Release(DIGEST, DIGEST, Map.of("r", "/opt/R/bin/R"));
        AppVersion version = new AppVersion(
                100 + number,
                number,
                ADA,
                FakeAgent.NOW,
                DIGEST,
                7,
                new Requirements(mode, "", ""),
                Optional.of(release));
        save(record.with(app.history().with(version)));
        return version;
    }

    private Deployment addDeployment(int version, boolean activates) {
        Deployment deployment = new Deployment(
                "d" + app.history().deployments().size(),
                app.history().nextSequence(),
                version,
                ADA,
                app.history().nextTime(FakeAgent.NOW),
                activates,
                Optional.empty(),
                new Deployment.Outcome(Deployment.State.SUCCEEDED, Message.EMPTY, Optional.of(DIGEST)));
        save(record.with(app.history().with(deployment)));
        return deployment;
    }

    @Override
    public List<String> toolVersions(String tool) {
        return List.of();
    }

    @Override
    public PublishedApp findChangeable(Actor actor, String name) throws PublishRefusal {
        return find(actor.who(), name);
    }

    @Override
    public PublishedApp findOwned(Actor actor, String name) throws PublishRefusal {
        if (refusesAdministrators && !app.owners().contains(actor.who().user()))
            throw new PublishRefusal(403, "only owners can do this");
        return find(actor.who(), name);
    }

    @Override
    public void approveParameters(Actor actor, PublishedApp app, String json, boolean ofSchedule) {
        approvedParameters.add((ofSchedule ? "schedule " : "run ") + json);
    }

    @Override
    public void auditChange(Actor actor, PublishedApp changed, String name, Object value) {}

    @Override
    public void requirePublisher(Principal who) {}

    @Override
    public boolean mayUpload(Actor actor, String name) {
        try {
            findOwned(actor, name);
            return true;
        } catch (PublishRefusal _) {
            return false;
        }
    }

    @Override
    public UserId nameOf(Principal who) {
        return who.user() instanceof UserId user ? user : new UserId("ada");
    }

    @Override
    public boolean mayPublish(Principal who) {
        return true;
    }

    @Override
    public long maxBundleBytes() {
        return 1024;
    }

    @Override
    public boolean isPathMode() {
        return true;
    }

    @Override
    public List<PublishedApp> managed(Principal who) {
        return who.isAdmin() || app.owners().contains(who.user()) ? List.of(app) : List.of();
    }

    @Override
    public PublishedApp find(Principal who, String name) throws PublishRefusal {
        return managed(who).stream()
                .filter(it -> it.guid().equals(name))
                .findFirst()
                .orElseThrow(() -> new PublishRefusal(404, "there is no such app"));
    }

    @Override
    public PublishedApp create(Actor asker, String name, String title) {
        return app;
    }

    @Override
    public PublishedApp rename(Actor asker, String which, String name, String title) {
        return save(record.withNames(new AppNames(name, title, app.app()), FakeAgent.NOW, WRITER));
    }

    @Override
    public PublishedApp describe(Actor asker, String which, String description) {
        return save(record.withDescription(description, FakeAgent.NOW, WRITER));
    }

    @Override
    public void stopSession(Actor asker, String which, String session) {}

    @Override
    public PublishedApp setVariables(Actor asker, String which, Map<String, Optional<SecretValue>> changes) {
        return save(record.withVariables(changes, FakeAgent.NOW, WRITER));
    }

    @Override
    public PublishedApp permit(Actor asker, PublishedApp seen, Permissions permissions) throws PublishRefusal {
        try {
            return save(record.withPermissions(permissions, ACCOUNTS, WRITER));
        } catch (IllegalArgumentException invalid) {
            throw new PublishRefusal(400, invalid.getMessage());
        }
    }

    @Override
    public boolean allowsVisitors() {
        return true;
    }

    @Override
    public PublishedApp setPublic(Actor asker, String which, boolean wanted) {
        return app = app.withVisitors(Optional.of(new Visitors(5)).filter(_ -> wanted));
    }

    @Override
    public List<String> ownerWarnings(PublishedApp before, PublishedApp after) {
        return List.of();
    }

    @Override
    public List<PublishedApp> readablePins(Principal who) {
        return List.of();
    }

    @Override
    public boolean isListed(PublishedApp app, AppVersion version) {
        return true;
    }

    @Override
    public void deletePinVersion(Actor asker, String which, int version) throws PublishRefusal {
        throw PublishRefusal.badRequest("the app is not a pin");
    }

    @Override
    public PublishedApp trust(Actor asker, String which, boolean trusted) {
        return save(record.withTrusted(trusted, WRITER));
    }

    @Override
    public void delete(Actor asker, String which) {
        deleted = true;
    }

    @Override
    public AppVersion upload(Actor asker, String which, InputStream bundle) {
        return addVersion();
    }

    @Override
    public Deployment deploy(Actor asker, String which, OptionalInt version, boolean activates) {
        return addDeployment(version.orElse(app.history().versions().getFirst().id()), activates);
    }

    @Override
    public Task await(Principal who, String deployment, int first, Duration wait) {
        throw new AssertionError("who only looks on gives no deployment up");
    }

    @Override
    public Task watch(Principal who, String deployment, int first, Duration wait) {
        return new Task(app, app.history().deployment(deployment).orElseThrow(), List.of("Done."), first + 1);
    }
}
