package org.carrel.feature.folders;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.size;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.cluster.content.ContentArea;
import org.carrel.config.AppReader;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;
import org.carrel.server.PrivilegedStartup;

/// Reads and checks the settings section `folders`.
public final class FoldersSection extends SettingsSection<List<FolderSettings>> {
    static final String NEEDS_SHARED_STORAGE = "in a cluster, a writable folder needs a shared file system;"
            + " set homes.shared, or set the folder's `node` to keep it on one machine";

    private static final Setting<Void> FOLDERS = Setting.of("folders", namedSections())
            .scope(SettingScope.SHARED)
            .live()
            .help("The group folders, each under a name that you choose.");
    private static final Setting<List<String>> GROUPS = FOLDERS.declare("groups", listOf(parsedBy(AppReader::group)))
            .describeDefault("required")
            .help("The groups whose members get the folder. Administrators and uploaders get it only if they"
                    + " are members.");
    private static final Setting<Boolean> WRITABLE = FOLDERS.declare("writable", flag())
            .byDefault(false)
            .help("Whether members can write to the folder. Changing this key switches to a separate folder,"
                    + " and keeps the files of the previous one.");
    private static final Setting<List<UserId>> UPLOADERS = FOLDERS.declare(
                    "uploaders", listOf(parsedBy(AppReader::user)))
            .help("The users, besides administrators, who can replace the content of a read-only folder.");
    private static final Setting<Long> SIZE = FOLDERS.declare("size", size(1L << 20, ContentArea.ARCHIVES.maxBytes()))
            .describeDefault("`publishing.size`, or `2G`")
            .help("The maximum size of an upload to a read-only folder, both packed and unpacked.");
    private static final Setting<NodeName> NODE = FOLDERS.declare("node", parsedBy(NodeName::new))
            .help("The only node that has this writable folder. Sessions on other nodes do not get it. If you"
                    + " change the node, Carrel moves a protected folder there as soon as no session uses it.");
    private static final Setting<Boolean> PROTECT = FOLDERS.declare("protect", flag())
            .describeDefault("`true` for new folders")
            .help("Whether a writable folder gets [a replica, snapshots and backups](group-folders.md#backups)."
                    + " A folder that is already protected stays protected.");

    public static final FoldersSection SECTION = new FoldersSection();

    private FoldersSection() {
        super(FOLDERS);
    }

    @Override
    protected List<FolderSettings> read(SectionReader top, Path base, Settings core) {
        SectionReader all = top.sectionOrEmpty(FOLDERS);
        if (all.keys().size() > GroupFolder.MAX_FOLDERS) {
            top.error(FOLDERS, "can have at most " + GroupFolder.MAX_FOLDERS + " folders");
            return List.of();
        }
        List<FolderSettings> folders = new ArrayList<>();
        for (String name : List.copyOf(all.keys()))
            if (GroupFolder.NAME.matcher(name).matches())
                folders.add(folder(name, all.sectionOrEmpty(FOLDERS.entry(name))));
            else
                all.error(
                        FOLDERS.entry(name),
                        "is not a valid folder name; use up to 63 lowercase letters, digits, - and _");
        return List.copyOf(folders);
    }

    private static FolderSettings folder(String name, SectionReader section) {
        FolderSettings read = new FolderSettings(
                new GroupFolder(name, section.get(WRITABLE)),
                Set.copyOf(section.get(GROUPS)),
                Set.copyOf(section.get(UPLOADERS)),
                section.find(NODE),
                section.find(PROTECT),
                section.find(SIZE));
        section.rejectUnknownKeys();
        if (!section.has(GROUPS)) section.error(GROUPS, "is missing; list the groups that share the folder");
        if (read.folder().writable()) section.forbid(List.of(UPLOADERS, SIZE), "applies only to read-only folders");
        else section.forbid(List.of(NODE, PROTECT), "applies only to writable folders");
        return read;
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
