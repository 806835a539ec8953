package org.carrel.feature.courses;

import java.io.IOException;
import java.util.List;
import org.carrel.base.http.Routes;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.server.WebServices;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;

/// Lets managers schedule courses. For each course, this feature forecasts the capacity, starts warm sessions and
/// reports attendance.
public final class CoursesFeature implements Feature {
    @Override
    public void addCalls(NodeProtocol protocol) {
        protocol.add(LegacyCourses.CALL);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<CourseRecord> records = node.store.map(CourseStore.TYPE);
        node.legacy.add(new LegacyCourses(node.store, records));
        CourseStore store = new CourseStore(records);
        AppCatalog apps = node.apps.catalog();
        node.apps.extendCatalog(
                new CourseWarmingCatalog(apps, store, node.apps.kinds::supportsWarmSessions, node.time));
        return running -> {
            Courses courses = new Courses(
                    store,
                    apps,
                    node.apps.kinds::supportsWarmSessions,
                    node.users::all,
                    running.placements()::knownNodes,
                    running.sessions().homes::of,
                    running.placements()::queuedKeys,
                    running.cluster()::isGateway,
                    node.time);
            WebServices web = running.web();
            CourseMapper mapper = new CourseMapper(
                    courses, running.cluster().views, node.extensions.require(UsageReports.class), web.sessionMapper);
            web.addPages(pages(web.responses));
            web.addRoutes(new CourseResources(courses, web.history, mapper, node.audit).routes());
        };
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/courses", AccessRule.PAGE, responses.plainPage("courses")));
    }
}
