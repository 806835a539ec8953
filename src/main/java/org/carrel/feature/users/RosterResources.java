package org.carrel.feature.users;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.feature.users.InvitationBatchMailer.Delivery;
import org.carrel.feature.users.InvitationBatchMailer.Email;
import org.carrel.feature.users.UserInvitations.Invitation;
import org.carrel.feature.users.roster.Roster;
import org.carrel.feature.users.roster.Roster.UnreadableException;
import org.carrel.feature.users.roster.RosterColumnHeading;
import org.carrel.feature.users.roster.RosterImport;
import org.carrel.feature.users.roster.RosterImport.Action;
import org.carrel.feature.users.roster.RosterImport.Step;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.feature.users.roster.RosterInfo.RosterColumnInfo;
import org.carrel.feature.users.roster.RosterLine;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoint that previews or applies the import of a class list.
public record RosterResources(
        UserAdministration users,
        InvitationLinkBuilder linkBuilder,
        Audit audit,
        AppCatalog catalog,
        InstantSource clock) {
    /// The path of the REST endpoint that imports a class list.
    public static final String ROSTER = ApiProtocol.ROOT + "/roster";

    public List<Route> routes() {
        return List.of(Route.post(ROSTER, "importUsers", "Import users from a class list (CSV) or a users file")
                .requires(AccessRule.ADMIN_PASSWORD)
                .fileBody("text/csv")
                .parameter(
                        "apply",
                        Parameter.Type.BOOLEAN,
                        "set to true to import the users. By default, the request only previews the import")
                .parameter(
                        "groups",
                        Parameter.Type.TEXT,
                        "add all imported users to the groups in this comma-separated list")
                .parameter(
                        "mail", Parameter.Type.BOOLEAN, "email the invitation links to the addresses in the class list")
                .answers(200, RosterInfo.class, "the response contains the import result for each line of the file")
                .fails(409, "no mail server is configured")
                .fails(413, "the uploaded file is too large")
                .handledBy(this::importUsers));
    }

    private Answer importUsers(ApiCall apiCall) throws IOException, InterruptedException {
        Set<String> groups = UserResources.groups(
                apiCall,
                List.of(apiCall.parameter("groups").map(it -> it.split(",")).orElse(new String[0])));
        return run(
                apiCall,
                new AdministratorImport(users, new RosterImport(users.service(), users.file(), groups, knownGroups())));
    }

    /// Reads the uploaded class list, and previews or applies it.
    Answer run(ApiCall apiCall, RosterImporter importer) throws IOException, InterruptedException {
        boolean apply = apiCall.flag("apply");
        boolean mail = apiCall.flag("mail");
        if (mail && users.invitationSender().isEmpty())
            throw apiCall.refuse(
                    409,
                    "no mail server is configured; set mail.server in the settings"
                            + " file, or give the invitation links to the users yourself");
        Roster roster;
        try {
            roster = Roster.read(apiCall.file(Roster.MAX_BYTES));
        } catch (UnreadableException invalid) {
            throw apiCall.refuse(400, String.valueOf(invalid.getMessage()));
        }
        List<Step> steps = new ArrayList<>();
        for (Roster.Person person : roster.people()) {
            Step step = importer.process(person, apply);
            if (apply) recordAudit(apiCall, step, importer);
            steps.add(step);
        }
        Map<Step, Link> links = apply ? links(importer, steps, apiCall) : Map.of();
        Delivery delivery = mail && apply ? mail(links) : Delivery.NONE;
        return ApiCall.json(200, info(importer, roster, steps, links, delivery));
    }

    private Set<String> knownGroups() {
        Set<String> groups = new HashSet<>();
        users.service().principals(users.fileAccounts().get()).forEach(user -> groups.addAll(user.groups()));
        catalog.entries().forEach(entry -> groups.addAll(entry.app().audience().groups()));
        return groups;
    }

    private record Link(RegisteredUser user, String url, Instant expires) {}

    private Map<Step, Link> links(RosterImporter importer, List<Step> steps, ApiCall apiCall) {
        Map<Step, Link> links = new LinkedHashMap<>();
        for (Step step : steps)
            importer.invitee(step).ifPresent(user -> {
                Invitation invitation = importer.invite(user);
                links.put(step, new Link(user, linkBuilder.build(invitation, apiCall), invitation.expires()));
            });
        return links;
    }

    private Delivery mail(Map<Step, Link> links) throws InterruptedException {
        List<Email> emails = new ArrayList<>();
        links.forEach((step, link) -> {
            if (!step.profile().email().isEmpty())
                emails.add(new Email(link.user(), step.profile().email(), link.url()));
        });
        return new InvitationBatchMailer(
                        users.invitationSender().orElseThrow(), users.service().profiles(), clock)
                .send(emails);
    }

    private RosterInfo info(
            RosterImporter importer, Roster roster, List<Step> steps, Map<Step, Link> links, Delivery delivery) {
        List<RosterLine> lines = new ArrayList<>();
        for (Step step : steps) lines.add(line(step, Optional.ofNullable(links.get(step)), delivery));
        for (Roster.Skipped it : roster.skipped()) lines.add(RosterLine.skipped(it.line(), it.why()));
        lines.sort(Comparator.comparingInt(RosterLine::line));
        long invited = steps.stream()
                .filter(step ->
                        step.what() != Action.NEW && importer.invitee(step).isPresent())
                .count();
        return new RosterInfo(
                lines,
                orNull(roster.guessedEncoding()),
                roster.headerLine() == 0 ? null : roster.headerLine(),
                roster.columns().stream().map(RosterResources::column).toList(),
                (int) invited,
                delivery.unsent());
    }

    private static RosterColumnInfo column(Roster.Column column) {
        return new RosterColumnInfo(
                column.title(),
                column.readAs().stream().map(RosterColumnHeading::apiName).toList());
    }

    private static RosterLine line(Step step, Optional<Link> link, Delivery delivery) {
        boolean skipped = step.what() == Action.SKIPPED;
        String notes = orNull(String.join("; ", step.notes()));
        return new RosterLine(
                step.person().line(),
                step.user().value(),
                orNull(step.profile().name()),
                step.groups().stream().sorted().toList(),
                step.what().name().toLowerCase(Locale.ROOT),
                skipped ? notes : null,
                link.map(Link::url).orElse(null),
                !skipped && delivery.mailed().contains(step.user()),
                orNull(step.profile().email()),
                skipped ? null : notes,
                link.map(Link::expires).orElse(null));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private void recordAudit(ApiCall apiCall, Step step, RosterImporter importer) {
        if (step.what() == Action.NEW) recordAudit(apiCall, step, Audit.EventType.USER_ADDED);
        if (step.what() == Action.CHANGED) recordAudit(apiCall, step, Audit.EventType.USER_CHANGED);
        if (step.what() != Action.NEW && importer.invitee(step).isPresent())
            recordAudit(apiCall, step, Audit.EventType.USER_INVITED);
    }

    private void recordAudit(ApiCall apiCall, Step step, Audit.EventType what) {
        audit.note(apiCall.auditEntry(what)
                .with("user", step.user())
                .with("groups", String.join(",", step.groups()))
                .withRequest(apiCall.head()));
    }
}
