package org.carrel.feature.users.email;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.mail.Mailer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints for a user's own email address. COMPAT(0.10.0): The endpoints at `/report-address` are
/// from 0.10.0 and need no password, so they change only where notifications go, and never where reset links go.
public record AddressResources(AccountAddresses addresses, AccountMail mail, Audit audit) {
    private static final String EMAIL = ApiProtocol.ROOT + "/me/email";
    private static final String REPORT_ADDRESS = ApiProtocol.ROOT + "/report-address";
    private static final String CANNOT_SEND = "the server cannot send email, or you have just requested a link";
    private static final String NOT_SENT = "the mail server did not accept the email";
    private static final Logger LOG = LoggerFactory.getLogger(AddressResources.class);

    /// @param address where notifications go
    /// @param confirmed false if the address is only from a class list or from the user name
    /// @param canSend whether the server can send email
    /// @param canReset whether this kind of account can get reset links
    /// @param resetAddress where reset links go; absent until an address is confirmed with the current password
    /// @param replacedAddress the address that was set with a password, if `address` has replaced it without one
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record EmailInfo(
            @Nullable String address,
            boolean confirmed,
            boolean canSend,
            boolean canReset,
            @Nullable String resetAddress,
            @Nullable String replacedAddress) {}

    record AddressRequest(@Nullable String address) {}

    record AddressConfirmation(@Nullable String code) {}

    /// COMPAT(0.10.0): These three records only keep the schema names of 0.10.0, which generated clients use as class
    /// names. Each has the same fields as its counterpart above.
    record ReportAddress(
            @Nullable String address,
            boolean confirmed,
            boolean canSend,
            boolean canReset,
            @Nullable String resetAddress,
            @Nullable String replacedAddress) {}

    record ReportAddressRequest(@Nullable String address) {}

    record ReportAddressConfirmation(@Nullable String code) {}

    public List<Route> routes() {
        return List.of(
                showRoute(REPORT_ADDRESS, "showReportAddress", ReportAddress.class),
                Route.post(
                                REPORT_ADDRESS,
                                "requestReportAddress",
                                "Send a confirmation link to an address for notifications")
                        .requires(AccessRule.USE)
                        .requestBody(ReportAddressRequest.class)
                        .answersNoContent("the link was sent")
                        .fails(409, CANNOT_SEND)
                        .fails(503, NOT_SENT)
                        .handledBy(this::requestWithoutPassword),
                confirmRoute(
                        REPORT_ADDRESS, "confirmReportAddress", ReportAddressConfirmation.class, ReportAddress.class),
                showRoute(EMAIL, "showEmail", EmailInfo.class),
                Route.post(EMAIL, "setEmail", "Confirm your current email address, or send a link to a new one")
                        .requires(AccessRule.PASSWORD)
                        .requestBody(AddressRequest.class)
                        .answers(200, EmailInfo.class, "your address, which a new one replaces only after confirmation")
                        .fails(409, CANNOT_SEND)
                        .fails(503, NOT_SENT)
                        .handledBy(this::set),
                confirmRoute(EMAIL, "confirmEmail", AddressConfirmation.class, EmailInfo.class),
                Route.delete(EMAIL, "removeEmail", "Remove your confirmed email address")
                        .requires(AccessRule.PASSWORD)
                        .answersNoContent(
                                "you get no more reset links; an address from a class list still gets notifications")
                        .handledBy(this::remove));
    }

    private Route showRoute(String path, String id, Class<? extends Record> response) {
        return Route.get(path, id, "Get your email address")
                .requires(AccessRule.USE)
                .answers(200, response, "the address, if you have one")
                .handledBy(this::show);
    }

    private Route confirmRoute(
            String path, String id, Class<? extends Record> request, Class<? extends Record> response) {
        return Route.post(path + "/confirmation", id, "Confirm a new address with the code from the link")
                .requires(AccessRule.USE)
                .requestBody(request)
                .answers(200, response, "the new address")
                .handledBy(this::confirm);
    }

    private Answer show(ApiCall call) {
        UserId user = call.caller().person();
        Optional<String> reset = addresses.forReset(user).map(MailAddress::value);
        return ApiCall.json(
                200,
                new EmailInfo(
                        addresses.of(user).map(MailAddress::value).orElse(null),
                        reset.isPresent()
                                || !addresses.store().addressOf(accountOf(call)).isEmpty(),
                        mail.queue().isPresent(),
                        addresses.mayReset(user),
                        reset.orElse(null),
                        addresses.replaced(user).map(MailAddress::value).orElse(null)));
    }

    private Answer set(ApiCall call) throws IOException {
        UserId user = call.caller().person();
        // The body may arrive only after the password has changed, so the stamp is read first.
        String stamp = addresses.stampOf(user);
        MailAddress address = requestedAddress(call);
        if (addresses.of(user).equals(Optional.of(address))) approve(call, address.value(), stamp);
        else {
            sendLink(call, address, "/account", purposeWithPassword(call, stamp));
            note(call, Audit.EventType.USER_CHANGED, "address-requested");
        }
        return show(call);
    }

    private Answer requestWithoutPassword(ApiCall call) throws IOException {
        MailAddress address = requestedAddress(call);
        // COMPAT(0.10.0): Gateways with 0.10.0 accept the code only on this page.
        sendLink(call, address, "/reports", purposeWithoutPassword(call));
        note(call, Audit.EventType.SUBSCRIPTION, "address-requested");
        return Answer.empty(204);
    }

    private Answer confirm(ApiCall call) throws IOException {
        String code =
                Objects.requireNonNullElse(call.body(AddressConfirmation.class).code(), "");
        String stamp = addresses.stampOf(call.caller().person());
        Optional<String> approved = mail.verify(purposeWithPassword(call, stamp), code);
        if (approved.isPresent()) approve(call, approved.get(), stamp);
        else confirmWithoutPassword(call, code);
        return show(call);
    }

    private void confirmWithoutPassword(ApiCall call, String code) throws IOException {
        String address = mail.verify(purposeWithoutPassword(call), code)
                .orElseThrow(() -> call.refuse(
                        400,
                        Message.of(
                                "email.link-expired",
                                "this link was already used, has expired or belongs to another user")));
        addresses.store().set(accountOf(call), address);
        note(call, Audit.EventType.SUBSCRIPTION, "address-confirmed");
    }

    private void approve(ApiCall call, String address, String stamp) throws IOException {
        addresses.store().approve(accountOf(call), new AddressStore.Approval(address, stamp));
        note(call, Audit.EventType.USER_CHANGED, "address-confirmed");
    }

    private Answer remove(ApiCall call) throws IOException {
        addresses
                .store()
                .remove(accountOf(call), addresses.stampOf(call.caller().person()));
        note(call, Audit.EventType.USER_CHANGED, "address-removed");
        return Answer.empty(204);
    }

    private void sendLink(ApiCall call, MailAddress to, String page, String purpose) throws IOException {
        UserId user = call.caller().person();
        Mailer mailer = mail.queue()
                .orElseThrow(() -> call.refuse(
                        409, Message.of("email.no-server", "this server cannot send email; contact an administrator")));
        if (!addresses.store().countConfirmation(accountOf(call)))
            throw call.refuse(
                    409,
                    Message.of(
                            "email.too-soon",
                            "you can request only one confirmation email in five minutes; try again later"));
        try {
            mailer.send(mail.confirmation(user, to, page, purpose));
        } catch (IOException failed) {
            LOG.warn("could not send a confirmation email user={} cause=\"{}\"", user, failed.getMessage());
            addresses.store().allowRetry(accountOf(call));
            throw call.refuse(
                    503,
                    Message.of(
                            "email.not-sent",
                            "could not send the email; check the address, or contact an administrator"));
        }
    }

    private static MailAddress requestedAddress(ApiCall call) throws IOException {
        String address = call.body(AddressRequest.class).address();
        if (address == null || !MailAddress.isWellFormed(address))
            throw call.refuse(400, Message.of("email.invalid", "enter an email address such as ada@lab.example"));
        return new MailAddress(address);
    }

    /// Such a link ends when the password or the approval changes.
    private String purposeWithPassword(ApiCall call, String stamp) {
        AccountId account = accountOf(call);
        return "email address " + account.value() + " " + stamp + " "
                + addresses.store().revisionOf(account);
    }

    private String purposeWithoutPassword(ApiCall call) {
        return "address for reports " + accountOf(call).value();
    }

    private AccountId accountOf(ApiCall call) {
        return addresses.registry().idOf(call.caller().person());
    }

    private void note(ApiCall call, Audit.EventType type, String change) {
        audit.note(call.auditEntry(type)
                .with("user", call.caller().person())
                .with("change", change)
                .withRequest(call.head()));
    }
}
