package org.carrel.feature.environments;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.AppReader;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.WebServices;

/// Lets administrators and trusted managers give an app R and Python packages. Publishing builds and distributes them.
public final class EnvironmentsFeature implements Feature {

    private static final Setting<Void> ENVIRONMENTS = Setting.of("environments", section())
            .scope(SettingScope.SHARED)
            .live()
            .help("The users who may choose an app's packages.");
    private static final Setting<List<UserId>> USERS = ENVIRONMENTS
            .declare("users", listOf(parsedBy(AppReader::user)))
            .help("The users who may change the environments of the apps that they manage.");
    private static final Setting<List<String>> GROUPS = ENVIRONMENTS
            .declare("groups", listOf(parsedBy(AppReader::group)))
            .help("The groups whose members may change the environments of the apps that they manage.");

    /// The users and groups who may change the environments of the apps that they manage.
    public static final SettingsSection<Audience> TRUSTED = new SettingsSection<>(ENVIRONMENTS) {

        @Override
        protected Audience read(SectionReader top, Path base, Settings core) {
            SectionReader section = top.sectionOrEmpty(ENVIRONMENTS);
            Audience trusted = Audience.only(Set.copyOf(section.get(USERS)), Set.copyOf(section.get(GROUPS)));
            section.rejectUnknownKeys();
            return trusted;
        }
    };

    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(TRUSTED);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("environment", CommandGroup.PUBLISHERS, 30, EnvironmentCommand::new));
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<EnvironmentRecord> records = node.store.map(EnvironmentRecord.TYPE);
        PackageBuilder builder = node.extensions.require(PackageBuilder.class);
        EnvironmentService service = new EnvironmentService(records, builder);
        Supplier<Audience> trusted = () -> node.apps.configured.outdated().covers("environments")
                ? Audience.UNDECIDED
                : node.apps.configured.settings().of(TRUSTED);
        node.apps.extendCatalog(new EnvironmentCatalog(node.apps.catalog(), records, builder));
        node.extensions.provide(RightsByName.class, name -> trusted.get().lists(name));
        return running -> {
            // Registered here, so that the service closes before the connections to other nodes do.
            node.closer.add(service);
            if (running.cluster().isGateway()) service.resume();
            WebServices web = running.web();
            AppCatalog catalog = node.apps.catalog();
            web.addRoutes(new EnvironmentResources(service, catalog, trusted, node.audit).routes());
            web.addPages(new EnvironmentPages(web.responses, web.links, web.passwords, catalog, trusted).routes());
        };
    }
}
