package org.carrel.feature.quotas;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.carrel.auth.registry.UserService;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.quotas.disk.DiskLimits;
import org.carrel.feature.quotas.disk.DiskUseResources;
import org.carrel.feature.quotas.disk.DiskUseService;
import org.carrel.feature.quotas.disk.GroupDiskLimits;
import org.carrel.feature.quotas.term.FileEraser;
import org.carrel.feature.quotas.term.TermMembers;
import org.carrel.feature.quotas.term.TermResources;
import org.carrel.feature.quotas.term.TermService;
import org.carrel.launch.storage.FormerCopies;
import org.carrel.launch.storage.LabelHeader;
import org.carrel.support.FakeAgent;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.Stores;
import org.carrel.web.rest.Route;

/// Builds the services of this feature on an in-memory store and a fake disk.
public final class QuotasFixture implements FormerCopies, TermService.HomeReader {
    public final List<StoredCopy> setAside = new CopyOnWriteArrayList<>();
    public final ReplicatedStore store;
    public final FileEraser eraser;
    public final TermService terms;
    public final Set<AccountId> collectors = new HashSet<>();
    public volatile HomeLocations locations = HomeLocations.EMPTY;
    public volatile HomeLabel homeLabel = HomeLabel.NONE;
    public volatile List<FileEntry> homeEntries = List.of();
    public volatile List<String> unreadFiles = List.of();
    public boolean hasEngineApps;
    private final DiskUseService use;

    public QuotasFixture(RegisteredUsers registered, FakeAgent agent) {
        InstantSource time = InstantSource.system();
        UserService users = registered.users.service();
        try {
            store = Stores.inMemory(time);
            eraser = new FileEraser(
                    store,
                    registered.registry,
                    this,
                    (node, copy) -> locations.of(copy.user()).equals(Optional.of(node)),
                    new NodeName("n1"));
            use = new DiskUseService(
                    store,
                    () -> new DiskLimits(1 << 20, Map.of(), GroupRules.NONE, GroupDiskLimits.NONE),
                    registered.registry,
                    registered.registry,
                    time);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        TermMembers members = new TermMembers(
                registered.registry,
                users.profiles(),
                registered.users.fileAccounts(),
                () -> locations,
                _ -> false,
                () -> collectors);
        terms = new TermService(new TermService.Parts(
                members,
                users,
                registered.users.invitations()::revokeGroupLinks,
                eraser,
                this,
                agent,
                agent,
                () -> hasEngineApps,
                time));
    }

    @Override
    public List<FileEntry> topLevel(AccountId account) {
        return homeEntries;
    }

    @Override
    public List<String> pack(AccountId account, OutputStream to) throws IOException {
        LabelHeader.write(homeLabel, to);
        return unreadFiles;
    }

    public List<Route> routes(Audit audit) {
        return Stream.concat(
                        new TermResources(terms, audit).routes().stream(),
                        new DiskUseResources(
                                        use,
                                        _ -> new AccountFiles.Usage(0, true, List.of()),
                                        () -> Set.of(new UserId("ada")))
                                .routes().stream())
                .toList();
    }

    @Override
    public List<StoredCopy> formerCopies() {
        return List.copyOf(setAside);
    }

    @Override
    public void erase(StoredCopy former) {
        setAside.remove(former);
    }
}
