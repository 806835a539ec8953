package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.NotFoundErrors;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints that show administrators how much disk space each user occupies.
/// @param users lists all users, including disabled users
public record DiskUseResources(DiskUseService use, HomeMeter meter, Supplier<Set<UserId>> users) {
    static final String DISK_USE = ApiProtocol.ROOT + "/disk-use";

    public List<Route> routes() {
        return List.of(
                Route.get(DISK_USE, "listDiskUse", "List each user's disk use and disk quota")
                        .requires(AccessRule.ADMIN)
                        .answersList(DiskUseInfo.class, "the last measurement of each home directory, largest first")
                        .handledBy(_ -> ApiCall.items(list())),
                Route.post(DISK_USE + "/{user}/measure", "measureDiskUse", "Measure a user's home directory now")
                        .requires(AccessRule.ADMIN)
                        .answers(200, DiskUseInfo.class, "the user's disk use")
                        .fails(404, "the user does not exist")
                        .fails(409, "the home directory cannot be measured; the 'detail' field says why")
                        .inBatches(1)
                        .handledBy(this::measure));
    }

    private List<DiskUseInfo> list() {
        return users.get().stream()
                .map(use::infoOf)
                .sorted(Comparator.comparing((DiskUseInfo info) -> Objects.requireNonNullElse(info.usedBytes(), -1L))
                        .reversed()
                        .thenComparing(DiskUseInfo::user))
                .toList();
    }

    private Answer measure(ApiCall call) throws InterruptedException {
        UserId user = call.parseUser(call.pathParameter("user"));
        if (!users.get().contains(user)) throw NotFoundErrors.userNotFound(call, user);
        try {
            meter.measure(user);
        } catch (IOException failed) {
            throw call.refuse(409, "could not measure the home directory of " + user + ": " + failed.getMessage());
        }
        return ApiCall.json(200, use.infoOf(user));
    }
}
