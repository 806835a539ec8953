package org.carrel.rest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.carrel.api.ApiWords;
import org.carrel.api.RosterInfo;
import org.carrel.api.RosterLine;
import org.carrel.auth.invitation.UserInvitations;
import org.carrel.auth.roster.Roster;
import org.carrel.auth.roster.Roster.UnreadableException;
import org.carrel.auth.roster.RosterImport;
import org.carrel.auth.roster.RosterImport.Step;
import org.carrel.auth.roster.RosterImport.What;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.UserId;
import org.carrel.http.Answer;
import org.carrel.port.Audit;
import org.carrel.port.Audit.Entry;
import org.carrel.rest.InvitationLetters.Letter;
import org.carrel.rest.Route.Parameter;
import org.carrel.rest.Route.Shape;

/// A class list: first what it would change, then changing it.
final class RosterResources {
    private final Users users;
    private final InvitationAddress address;
    private final Audit audit;

    RosterResources(Users users, InvitationAddress address, Audit audit) {
        this.users = users;
        this.address = address;
        this.audit = audit;
    }

    List<Route> routes() {
        return List.of(
                Route.post(ApiWords.ROSTER, "importUsers", "Import users from a class list (CSV) or a users file")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .takesFile("text/csv")
                        .parameter(
                                "apply",
                                Parameter.Type.YES_OR_NO,
                                "set to true to import the users. By default, the request only previews the import")
                        .parameter(
                                "groups",
                                Parameter.Type.TEXT,
                                "add all imported users to the groups in this comma-separated list")
                        .parameter(
                                "mail",
                                Parameter.Type.YES_OR_NO,
                                "email the invitation links to the addresses in the class list")
                        .answers(
                                200,
                                new Shape.Record(RosterInfo.class),
                                "the response contains the import result for each line of the file")
                        .fails(409, "no mail server is configured")
                        .fails(413, "the uploaded file is too large")
                        .by(this::take));
    }

    private Answer take(ApiCall apiCall) throws IOException, InterruptedException {
        boolean apply = apiCall.flag("apply");
        boolean mail = apiCall.flag("mail");
        if (mail && users.post().isEmpty())
            throw apiCall.refuse(
                    409,
                    "no mail server is configured; set mail.server in the settings"
                            + " file, or give the invitation links to the users yourself");
        Set<String> groups = UserResources.groups(
                apiCall,
                List.of(apiCall.parameter("groups").map(it -> it.split(",")).orElse(new String[0])));
        Roster roster;
        try {
            roster = Roster.read(apiCall.file(Roster.BYTES_MOST));
        } catch (UnreadableException unfit) {
            throw apiCall.refuse(400, String.valueOf(unfit.getMessage()));
        }
        RosterImport rosterImport = new RosterImport(users.desk(), users.file());
        List<Step> steps = apply ? rosterImport.carryOut(roster, groups) : rosterImport.plan(roster, groups);
        if (apply) note(apiCall, steps);
        List<RosterLine> lines = new ArrayList<>();
        Map<UserId, String> links = apply ? links(steps, apiCall) : Map.of();
        Set<String> mailed = mail && apply ? mail(steps, links) : Set.of();
        for (Step step : steps) lines.add(line(step, links, mailed));
        for (Roster.Skipped it : roster.skipped())
            lines.add(new RosterLine(it.line(), null, null, List.of(), "skipped", it.why(), null, false));
        lines.sort(Comparator.comparingInt(RosterLine::line));
        return ApiCall.json(200, new RosterInfo(lines, roster.guessed().isEmpty() ? null : roster.guessed()));
    }

    /// Of those who are new and have no password yet.
    private Map<UserId, String> links(List<Step> done, ApiCall apiCall) {
        Map<UserId, String> links = new HashMap<>();
        for (Step step : done)
            if (step.what() == What.NEW && step.person().password().isEmpty())
                users.desk()
                        .user(step.person().user())
                        .map(user -> users.invitations().of(user, UserInvitations.USUAL_LIFE))
                        .ifPresent(it -> links.put(step.person().user(), address.of(it, apiCall)));
        return links;
    }

    private Set<String> mail(List<Step> done, Map<UserId, String> links) throws InterruptedException {
        List<Letter> letters = new ArrayList<>();
        for (Step step : done) {
            String link = links.get(step.person().user());
            if (link != null && !step.person().mail().isEmpty())
                letters.add(
                        new Letter(step.person().mail(), step.person().user().value(), link));
        }
        return InvitationLetters.send(users.post().orElseThrow(), letters);
    }

    private static RosterLine line(Step step, Map<UserId, String> links, Set<String> mailed) {
        Roster.Person person = step.person();
        return new RosterLine(
                person.line(),
                person.user().value(),
                person.name().isEmpty() ? null : person.name(),
                step.groups().stream().sorted().toList(),
                step.what().name().toLowerCase(Locale.ROOT),
                step.why().isEmpty() ? null : step.why(),
                links.get(person.user()),
                mailed.contains(person.user().value()));
    }

    private void note(ApiCall apiCall, List<Step> steps) {
        for (Step step : steps)
            if (step.what() == What.NEW || step.what() == What.CHANGED)
                audit.note(Entry.of(
                                step.what() == What.NEW ? Audit.What.USER_ADDED : Audit.What.USER_CHANGED,
                                apiCall.asker().user(),
                                Entry.OK)
                        .with("user", step.person().user())
                        .with("groups", String.join(",", step.groups()))
                        .asked(apiCall.head()));
    }
}
