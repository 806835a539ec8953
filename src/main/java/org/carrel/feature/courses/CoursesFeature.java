package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.user.Principal;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.courses.assignments.AssignmentStore;
import org.carrel.feature.courses.assignments.Assignments;
import org.carrel.feature.courses.assignments.CourseFilesCommand;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.feature.courses.teaching.ClassView;
import org.carrel.feature.courses.teaching.ClassViewResources;
import org.carrel.feature.courses.teaching.CourseAudiences;
import org.carrel.feature.courses.teaching.CoursePages;
import org.carrel.feature.courses.teaching.DeletedCourseGroups;
import org.carrel.feature.courses.teaching.EnrollmentService;
import org.carrel.feature.courses.teaching.EnrollmentStore;
import org.carrel.feature.courses.teaching.Rosters;
import org.carrel.feature.courses.teaching.Teaching;
import org.carrel.feature.courses.teaching.TeachingSettings;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.users.api.CourseConfirmations;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.WebServices;
import org.carrel.session.Starts;
import org.carrel.session.agent.steps.NamedUsers;
import org.carrel.session.placement.AccountStarts;
import org.carrel.web.page.CourseAccess;
import org.carrel.web.page.Tab;

/// Lets managers schedule courses. For each course, this feature forecasts the capacity, starts warm sessions and
/// reports attendance. Lecturers also manage the members of their courses.
public final class CoursesFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(TeachingSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("course-files", CommandGroup.ADMINISTRATORS, 16, CourseFilesCommand::new),
                new Subcommand("course-editors", CommandGroup.ADMINISTRATORS, 16, CourseEditorsCommand::new));
    }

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
        Rosters rosters = openRosters(node, store, apps);
        node.apps.extendCatalog(new CourseWarmingCatalog(
                apps,
                store,
                node.apps.kinds::supportsWarmSessions,
                new CourseAudiences(rosters)::withMembers,
                node.time));
        AssignmentStore assignments = new AssignmentStore(node.store, node.time);
        return running -> {
            Courses courses = new Courses(
                    store,
                    apps,
                    node.apps.kinds::supportsWarmSessions,
                    node.apps.kinds::supportsEarlyStart,
                    node.users::all,
                    rosters::isStudent,
                    running.placements()::knownNodes,
                    running.sessions().homes::of,
                    running.sessions().homes::mayMove,
                    running.placements()::queuedKeys,
                    running.cluster()::isGateway,
                    node.time);
            WebServices web = running.web();
            CourseMapper mapper = new CourseMapper(
                    courses, running.cluster().views, node.extensions.require(UsageReports.class), web.sessionMapper);
            EnrollmentService members = new EnrollmentService(rosters, node.users.administration, node.audit);
            serveMembers(node, running, members);
            emptyDeletedGroups(node, running, records);
            startEditors(node, running, courses, records);
            Assignments.start(node, running, assignments, rosters, rosters::appsOf);
            web.addRoutes(new CourseResources(courses, web.history, mapper, members, node.audit).routes());
        };
    }

    private static Rosters openRosters(NodeContext node, CourseStore store, AppCatalog apps) throws IOException {
        Supplier<TeachingSettings> settings =
                () -> node.apps.configured.outdated().covers("teaching")
                        ? TeachingSettings.UNDECIDED
                        : node.apps.configured.settings().of(TeachingSettings.SECTION);
        EnrollmentStore enrollments = new EnrollmentStore(node.store.map(EnrollmentStore.TYPE), node.users.registry);
        Rosters rosters =
                new Rosters(store::all, enrollments, settings, apps, node.users.directory, node.users.registry);
        AlertSource sizes = () ->
                enrollments.sizeWarnings(store.all().stream().map(Course::id).toList());
        node.extensions.provide(AlertSource.class, sizes);
        node.extensions.provide(CourseRosters.class, rosters);
        node.extensions.provide(NamedUsers.class, rosters::namedFor);
        node.extensions.provide(
                RightsByName.class, name -> settings.get().lecturers().lists(name));
        return rosters;
    }

    private static void serveMembers(NodeContext node, RunningNode running, EnrollmentService members) {
        WebServices web = running.web();
        StudentAccounts accounts = node.extensions.require(StudentAccounts.class);
        Teaching teaching = new Teaching(members, accounts);
        ClassView classView = new ClassView(
                members.rosters(), members.users(), running.cluster().views, web.sessionMapper.pageErrors());
        node.extensions.provide(CourseAccess.class, teaching);
        node.extensions.provide(CourseConfirmations.class, teaching.confirmations());
        web.addRoutes(teaching.routes());
        web.addRoutes(new ClassViewResources(classView, running.placements(), running.cluster().sessions, node.audit)
                .routes());
        web.addPages(new CoursePages(web.responses, web.links, web.passwords, members.rosters(), accounts.sendsMail())
                .routes(node.time));
        web.addTab(Tab.main("courses", 30).onlyFor(who -> teaching.hasCourses(who) || managesApps(node, who)));
    }

    private static void emptyDeletedGroups(NodeContext node, RunningNode running, ReplicatedMap<CourseRecord> courses) {
        DeletedCourseGroups task = new DeletedCourseGroups(node.users.administration, running.cluster()::isGateway);
        Loop loop = node.closer.add(Loop.onDemand("course-groups", Duration.ofSeconds(5), task));
        task.subscribe(courses, node.users.registry.records(), loop::request);
    }

    private static void startEditors(
            NodeContext node, RunningNode running, Courses courses, ReplicatedMap<CourseRecord> records) {
        Starts starts = new AccountStarts(
                running.placements(),
                running.cluster().sessions,
                running.cluster().views,
                node.users.statuses,
                AccountStarts.DEFAULT_TIMEOUT);
        EarlyEditors editors = new EarlyEditors(
                courses,
                node.apps.catalog(),
                starts,
                running.web().history.withoutWaiting(),
                running.placements()::isLeadingGateway);
        Loop loop = node.closer.add(Loop.onDemand("course-editors", EarlyEditors.CHECK_INTERVAL, editors));
        records.subscribe((_, record) -> {
            if (record.editors().value()) loop.request();
        });
    }

    private static boolean managesApps(NodeContext node, Principal who) {
        return who.isAdmin()
                || node.apps.catalog().entries().stream()
                        .anyMatch(it -> it.app().audience().isManagedBy(who));
    }
}
