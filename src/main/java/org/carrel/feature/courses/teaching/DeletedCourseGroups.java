package org.carrel.feature.courses.teaching;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.carrel.auth.registry.UserService;
import org.carrel.base.Loop;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.feature.courses.model.CourseRecord;

/// Empties the groups of deleted courses. COMPAT(0.10.0): A student can join while another node deletes the course, and
/// earlier versions of Carrel leave the group behind. The stored groups are corrected, so that those versions follow
/// too.
public final class DeletedCourseGroups implements Loop.Backlog {
    private final Set<String> groups = ConcurrentHashMap.newKeySet();
    private final UserService users;
    private final BooleanSupplier isGateway;

    public DeletedCourseGroups(UserService users, BooleanSupplier isGateway) {
        this.users = users;
        this.isGateway = isGateway;
    }

    /// Calls the listener whenever this task may have work. The two kinds of records can arrive in either order.
    public void subscribe(
            ReplicatedMap<CourseRecord> courses, ReplicatedMap<RegisteredUser> accounts, Runnable listener) {
        courses.subscribe((id, course) -> {
            if (course.deleted() && groups.add(Rosters.groupOf(id))) listener.run();
        });
        accounts.subscribe((_, user) -> {
            if (!obsoleteGroups(user).isEmpty()) listener.run();
        });
    }

    @Override
    public boolean run() throws IOException, InterruptedException {
        if (!isGateway.getAsBoolean()) return false;
        for (RegisteredUser user : users.list())
            for (String group : obsoleteGroups(user)) users.removeFromGroup(user.user(), group);
        return false;
    }

    private List<String> obsoleteGroups(RegisteredUser user) {
        return user.administered().groups().stream().filter(groups::contains).toList();
    }
}
