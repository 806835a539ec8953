package org.carrel.feature.folders;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.AppReader;
import org.carrel.config.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.launch.GroupFolder;
import org.carrel.server.PrivilegedStartup;

/// Reads and checks the settings section `folders`.
public final class FoldersSection extends SettingsSection<List<FolderSettings>> {
    public static final FoldersSection SECTION = new FoldersSection();
    static final String NEEDS_SHARED_STORAGE = "in a cluster, a writable folder needs a shared file system;"
            + " set homes.shared, or set the folder's `node` to keep it on one machine";

    private FoldersSection() {
        super("folders");
    }

    @Override
    protected Map<String, SettingScope> scopes(SettingsTree.Fields top) {
        return Map.of("folders", SettingScope.SHARED);
    }

    @Override
    protected List<FolderSettings> read(SectionReader top, Path base, Settings core) {
        SectionReader all = top.sectionOrEmpty("folders");
        if (all.keys().size() > GroupFolder.MAX_FOLDERS) {
            top.error("folders", "can have at most " + GroupFolder.MAX_FOLDERS + " folders");
            return List.of();
        }
        List<FolderSettings> folders = new ArrayList<>();
        for (String name : List.copyOf(all.keys()))
            if (GroupFolder.NAME.matcher(name).matches()) folders.add(folder(name, all.sectionOrEmpty(name)));
            else all.error(name, "is not a valid folder name; use up to 63 lowercase letters, digits, - and _");
        return List.copyOf(folders);
    }

    private static FolderSettings folder(String name, SectionReader section) {
        FolderSettings read = new FolderSettings(
                new GroupFolder(name, section.flag("writable")),
                Set.copyOf(section.list("groups", AppReader::group).orElse(List.of())),
                Set.copyOf(section.list("uploaders", AppReader::user).orElse(List.of())),
                section.value("node", NodeName::new),
                section.has("protect") ? Optional.of(section.flag("protect")) : Optional.empty());
        section.rejectUnknownKeys();
        if (!section.has("groups")) section.error("groups", "is missing; list the groups that share the folder");
        if (read.folder().writable()) section.forbid(List.of("uploaders"), "applies only to read-only folders");
        else section.forbid(List.of("node", "protect"), "applies only to writable folders");
        return read;
    }

    @Override
    protected boolean isReloadable() {
        return true;
    }

    @Override
    protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
        List<String> warnings = new ArrayList<>();
        for (FolderSettings folder : settings.of(this))
            if (folder.needsSharedStorage(settings)
                    && !Files.notExists(settings.cluster().key()))
                warnings.add("no session gets the group folder " + folder.name() + ": " + NEEDS_SHARED_STORAGE);
        for (FolderSettings folder : settings.of(this))
            if (!folder.isOn(settings.node().name())
                    && Files.notExists(settings.cluster().key()))
                warnings.add("the group folder " + folder.name() + " is set to the node "
                        + folder.node().orElseThrow() + ", but this server is "
                        + settings.node().name());
        if (!settings.of(this).isEmpty())
            for (App app : settings.catalog().apps())
                if (app.runsInContainer()
                        || app.engine().isPresent()
                        || app.attachment().isPresent())
                    warnings.add("the app " + app.id() + " gets no group folders, because they are not available in"
                            + " containers, on Kubernetes, on Slurm or in an attached RStudio Server");
        return warnings;
    }

    @Override
    protected List<String> summary(Settings settings) {
        return settings.of(this).stream()
                .filter(it -> !it.protect().orElse(true))
                .map(it -> "The group folder " + it.name() + " has `protect: false`; back up "
                        + PrivilegedStartup.directories(settings)
                                .writableFolders()
                                .resolve(it.name()) + " separately.")
                .toList();
    }
}
