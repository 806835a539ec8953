package org.carrel.feature.courses.teaching;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.CombinedUsers;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.RequestId;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.users.InvitationLinkBuilder;
import org.carrel.feature.users.RosterResources;
import org.carrel.feature.users.StudentAccountService;
import org.carrel.session.StartResult;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.PortalAddress;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;

/// The members of courses on an in-memory node. The users `lea` and `leo` have the lecturer's role once they exist.
public final class TeachingFixture {
    static final PasswordHash HASH = new PasswordHash(
            "$argon2id$v=19$m=8,t=1,p=1$YS1zYWx0LWZvci10ZXN0cw$CG+BBDbbgWu2/UPAtmXkjXHzxWI9N77lbMMadFoJOK8");

    public final Rosters rosters;
    public final EnrollmentService service;
    final Teaching teaching;
    final Map<SessionId, PageError> pageErrors = new HashMap<>();
    TeachingSettings settings = new TeachingSettings(
            Audience.only(Set.of(new UserId("lea"), new UserId("leo")), Set.of()), Optional.empty(), true);
    private final CourseStore courses;
    private final FakeAgent agent;

    public TeachingFixture(CourseStore courses, RegisteredUsers users, FakeAgent agent, Audit audit) {
        this.courses = courses;
        this.agent = agent;
        rosters = new Rosters(
                courses::all,
                new EnrollmentStore(Stores.map(EnrollmentStore.TYPE), users.registry),
                () -> settings,
                agent,
                new CombinedUsers(users.users.file(), users.registry),
                users.registry);
        service = new EnrollmentService(rosters, users.users.service(), audit);
        RosterResources imports = new RosterResources(
                users.users,
                new InvitationLinkBuilder(new PortalAddress("https", "portal.example")),
                audit,
                agent,
                () -> FakeAgent.NOW);
        teaching = new Teaching(service, new StudentAccountService(imports, users.unused, users.email.resets));
        users.email.courses = teaching.confirmations();
    }

    public List<Route> routes() {
        ClassView view = new ClassView(rosters, service.users(), agent, id -> Optional.ofNullable(pageErrors.get(id)));
        return Stream.concat(
                        teaching.routes().stream(),
                        new ClassViewResources(view, agent, agent, service.audit()).routes().stream())
                .toList();
    }

    void addUser(String name, String... groups) throws Exception {
        UserId user = new UserId(name);
        service.users().add(user, Optional.of(HASH), Set.of(groups));
        service.users()
                .profiles()
                .set(rosters.accounts().idOf(user), new UserProfile("Stored " + name, name + "@uni.example", ""));
    }

    void join(String course, String user, CourseRole role) throws Exception {
        addUser(user);
        rosters.enrollments()
                .update(
                        rosters.enrollments().of(course, new UserId(user)),
                        (it, by) -> it.offer(role, "", by).accept(by));
    }

    Session start(String user, String app) {
        StartResult result = agent.startSession(
                new SessionKey(new UserId(user), new AppId(app), "private-name"),
                new RequestId(UUID.randomUUID().toString()));
        return ((StartResult.Granted) result).session();
    }

    /// Returns a request from a user who has just entered the password.
    static TestRequest request(String user, String method, String path) {
        return TestRequest.of(method, path)
                .as(user)
                .with(ApiProtocol.CSRF_HEADER, "right-token")
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED);
    }

    /// Prepares a course in which one of these routes succeeds, and returns the request. Returns empty for other
    /// routes.
    public Optional<TestRequest> sampleRequest(Route route) throws Exception {
        if (routes().stream().noneMatch(it -> it.id().equals(route.id()))) return Optional.empty();
        String course = route.id();
        String student = course.toLowerCase(Locale.ROOT);
        courses.put(CourseFixture.course(course, "faithful", 1, Duration.ZERO));
        join(course, "lea", CourseRole.LECTURER);
        if (course.equals("makeStudentLink"))
            service.users().add(new UserId(student), Optional.empty(), Set.of(Rosters.groupOf(course)));
        join(course, student, CourseRole.STUDENT);
        rosters.enrollments().update(rosters.enrollments().of(course, new UserId(student)), (it, _) -> it.asCreated());
        Session session = start(student, "faithful");
        agent.end(session.id(), new End.Exited(1, List.of()));
        String path = route.path()
                .text()
                .replace("{id}", course)
                .replace("{user}", student)
                .replace("{session}", session.id().value());
        TestRequest request = request(path.contains("membership") ? student : "lea", route.method(), path);
        return Optional.of(
                switch (course) {
                    case "listCourseGroups" -> request.as("chef", "admin");
                    case "importStudents" -> request.body("text/csv", "s1@uni.example");
                    case "inviteMember" -> request.json("{\"user\":\"chef\"}");
                    default -> request;
                });
    }
}
