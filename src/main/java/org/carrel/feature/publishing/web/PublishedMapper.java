package org.carrel.feature.publishing.web;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.AppDetailsStore;
import org.carrel.feature.publishing.service.Publishing;

/// Converts published apps into their REST representation, which never includes digests, releases or the values of
/// variables.
public record PublishedMapper(Publishing publishing, AppCatalog catalog, AppDetailsStore details, RunStore runs) {
    PublishedSummary summary(PublishedApp app) {
        List<Deployment> deployments = app.history().deployments();
        return new PublishedSummary(
                app.guid(),
                app.app().value(),
                app.names().name(),
                app.names().displayName(),
                url(app),
                app.history().live().map(AppVersion::number).orElse(null),
                deployments.stream().anyMatch(Deployment::runs),
                deployments.isEmpty() ? app.created() : deployments.getFirst().at(),
                permissions(app),
                isAudienceRestricted(app),
                runs.failedAt(app).orElse(null),
                app.defaultVersion()
                        .or(() -> app.history().versions().stream().findFirst())
                        .map(AppVersion::type)
                        .orElse(null),
                !deployments.isEmpty()
                        && deployment(app, deployments.getFirst()).state().equals(PublishedDeployment.FAILED),
                app.description());
    }

    public PublishedInfo info(PublishedApp app) {
        return info(app, List.of());
    }

    PublishedInfo info(PublishedApp app, List<String> warnings) {
        VersionHistory history = app.history();
        return new PublishedInfo(
                app.guid(),
                app.app().value(),
                app.names().name(),
                app.names().displayName(),
                url(app),
                app.publisher().value(),
                app.created(),
                history.live().map(AppVersion::number).orElse(null),
                history.previousLive().map(AppVersion::number).orElse(null),
                isInCatalog(app),
                permissions(app),
                List.copyOf(app.variables().values().keySet()),
                app.trusted(),
                isAudienceRestricted(app),
                history.versions().stream().map(it -> version(app, it)).toList(),
                history.deployments().stream().map(it -> deployment(app, it)).toList(),
                app.description(),
                details.picture(app.guid())
                        .map(it -> PublishedResources.PUBLISHED + "/" + app.guid() + "/picture?v=" + it.version())
                        .orElse(null),
                runs.failedAt(app).orElse(null),
                warnings.isEmpty() ? null : warnings);
    }

    static PublishedVersion version(PublishedApp app, AppVersion version) {
        return new PublishedVersion(
                version.number(),
                version.by().value(),
                version.at(),
                version.bytes(),
                version.requirements().mode(),
                state(app.history(), version),
                app.history().live().filter(it -> it.id() == version.id()).isPresent(),
                version.release().isPresent() ? url(app) + "/" + version.previewName() : null);
    }

    static PublishedDeployment deployment(PublishedApp app, Deployment deployment) {
        String error = deployment.outcome().error();
        return new PublishedDeployment(
                deployment.id(),
                app.history()
                        .version(deployment.version())
                        .map(AppVersion::number)
                        .orElse(null),
                deployment.by().value(),
                deployment.at(),
                !deployment.activates(),
                deployment.builder().map(NodeName::value).orElse(null),
                switch (deployment.outcome().state()) {
                    case RUNNING -> PublishedDeployment.RUNNING;
                    case SUCCEEDED -> PublishedDeployment.SUCCEEDED;
                    case FAILED, ABANDONED -> PublishedDeployment.FAILED;
                },
                error.isEmpty() ? null : error,
                deployment.outcome().errorMessage().orElse(null));
    }

    static PublishedLog log(Publishing.Task task) {
        return new PublishedLog(deployment(task.app(), task.deployment()), task.lines(), task.next());
    }

    private static String state(VersionHistory history, AppVersion version) {
        if (version.release().isPresent()) return "ready";
        List<Deployment> attempts = history.deployments().stream()
                .filter(it -> it.version() == version.id())
                .toList();
        if (attempts.isEmpty()) return "uploaded";
        return attempts.stream().anyMatch(Deployment::runs) ? "building" : "failed";
    }

    private PublishedPermissions permissions(PublishedApp app) {
        Permissions permissions = app.permissions();
        return new PublishedPermissions(
                sorted(permissions.owners()),
                permissions.everybody(),
                sorted(permissions.users()),
                sorted(permissions.groups()),
                publishing.allowsVisitors() ? app.isPublic() : null);
    }

    private static List<String> sorted(Collection<?> names) {
        return names.stream().map(Object::toString).sorted().toList();
    }

    private static String url(PublishedApp app) {
        return "/app/" + app.app().value();
    }

    private boolean isAudienceRestricted(PublishedApp app) {
        return !app.audience(publishing.isPathMode()).equals(app.audience(false));
    }

    private boolean isInCatalog(PublishedApp app) {
        Optional<String> guid = catalog.find(app.app())
                .flatMap(entry -> entry.app().launching().published())
                .map(it -> it.guid());
        return guid.equals(Optional.of(app.guid()));
    }
}
