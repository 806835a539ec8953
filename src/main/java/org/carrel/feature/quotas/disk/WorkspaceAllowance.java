package org.carrel.feature.quotas.disk;

import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// The space beside a disk quota for saved workspaces, which Carrel causes by suspending sessions. A workspace is no
/// larger than its session's memory. The space is limited, because a user can disguise any file as a workspace.
public record WorkspaceAllowance(Supplier<AppCatalog> catalog, AppKinds kinds, DiskUseService use) {
    /// Returns the size of one workspace for each app that the user may start.
    public long bytesOf(UserId user) {
        Principal principal = use.principalOf(user);
        return catalog.get().entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> kinds.has(app.kind(), KindTrait.SUSPENDS) && AccessPolicy.mayStart(principal, app))
                .mapToLong(app -> maxMemoryBytes(app, principal))
                .sum();
    }

    private static long maxMemoryBytes(App app, Principal principal) {
        Stream<App> variants = app.choices().availableTo(principal).offered().stream()
                .flatMap(choice -> choice.optionNames().stream().map(option -> Map.of(choice.name(), option)))
                .map(options -> app.withSelection(new Selection(options)));
        return Stream.concat(Stream.of(app), variants)
                .mapToLong(it -> Math.max(it.limits().memoryBytes(), it.demand().memoryBytes()))
                .max()
                .orElseThrow();
    }
}
