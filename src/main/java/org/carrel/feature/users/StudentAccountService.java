package org.carrel.feature.users;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.feature.users.api.StudentClass;
import org.carrel.feature.users.email.PasswordResets;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates accounts and password links on behalf of lecturers.
public record StudentAccountService(RosterResources imports, LocalUnusedAccounts unused, PasswordResets resets)
        implements StudentAccounts {

    private static final Logger LOG = LoggerFactory.getLogger(StudentAccountService.class);

    @Override
    public Route importRoute(String path, Function<ApiCall, StudentClass> course) {
        return Route.post(path, "importStudents", "Import a class list (CSV) into your course")
                .requires(AccessRule.PASSWORD)
                .fileBody("text/csv")
                .parameter("apply", Parameter.Type.BOOLEAN, "set to true to import the students instead of a preview")
                .parameter("mail", Parameter.Type.BOOLEAN, "email the invitation links of new accounts")
                .answers(200, RosterInfo.class, "the response contains the import result for each line of the file")
                .fails(404, "the course does not exist, or you are not its lecturer")
                .fails(409, "no mail server is configured")
                .fails(413, "the uploaded file is too large")
                .handledBy(call -> imports.run(call, new LecturerImport(imports.users(), unused, course.apply(call))));
    }

    @Override
    public Optional<String> firstPasswordLink(UserId student, StudentClass course, ApiCall call) {
        LecturerImport rules = new LecturerImport(imports.users(), unused, course);
        return rules.invitee(student).map(user -> imports.linkBuilder().build(rules.invite(user), call));
    }

    @Override
    public boolean sendsMail() {
        return resets.canSend();
    }

    @Override
    public Optional<String> listedAddress(UserId student) {
        return resets.addresses()
                .listedForReset(student)
                .filter(_ -> sendsMail())
                .map(MailAddress::value);
    }

    @Override
    public boolean hasResetAddress(UserId student) {
        return resets.addresses().forReset(student).isPresent();
    }

    @Override
    public Optional<Message> mailPasswordLink(UserId student) {
        if (!sendsMail())
            return Optional.of(Message.of(
                    "student-link.no-server",
                    "this server sends no email; ask an administrator for this student's link"));
        Optional<RegisteredUser> user = unused.users().user(student);
        if (user.isEmpty() || !hasResetAddress(student))
            return Optional.of(Message.of(
                    "student-link.unconfirmed",
                    "this student has not confirmed an email address; ask an administrator for the link"));
        try {
            return resets.sendForLecturer(student, stamp -> resetLink(user.get(), stamp))
                    ? Optional.empty()
                    : Optional.of(Message.of(
                            "student-link.too-soon", "a link was sent less than five minutes ago; try again later"));
        } catch (IOException refused) {
            LOG.warn("could not send a password link user={}", student, refused);
            return Optional.of(Message.of(
                    "student-link.not-sent",
                    "the mail server did not accept the email; try again later, or ask an administrator"));
        }
    }

    /// Ignores the request's `Host` header, with which the lecturer could send the student to another server.
    private URI resetLink(RegisteredUser student, String stamp) {
        return URI.create(InvitationLinkBuilder.build(
                imports.users().invitations().createForReset(student, stamp),
                imports.linkBuilder().local()));
    }
}
