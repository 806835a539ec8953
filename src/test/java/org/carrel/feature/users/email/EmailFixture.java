package org.carrel.feature.users.email;

import java.io.IOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.Signer;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.base.audit.Audit;
import org.carrel.base.json.Json;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.feature.users.UserAdministration;
import org.carrel.feature.users.api.CourseConfirmations;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;

/// Email addresses and password resets, with a mail server that only records the emails.
public final class EmailFixture {

    public final List<Mail> sent = new CopyOnWriteArrayList<>();
    public final PasswordResets resets;
    public CourseConfirmations courses = (_, _) -> false;

    final AccountMail mail;
    public ResetCheck otherGateways = (_, _) -> true;
    volatile boolean refusesMail;

    public EmailFixture(
            ReplicatedStore store, UserRegistry registry, UserAdministration users, Signer signer, InstantSource clock)
            throws IOException {

        mail = new AccountMail(
                Optional.of(new MailQueue(this::receive, 60_000, clock)),
                URI.create("https://portal.example"),
                signer,
                clock);
        var addresses = new AccountAddresses(
                new AddressStore(store), registry, users.file(), (user, address) -> courses.include(user, address));
        resets = new PasswordResets(
                addresses, mail, users.service(), (user, stamp) -> otherGateways.allows(user, stamp));
    }

    private void receive(Mail email) throws IOException {
        if (refusesMail) throw new IOException("550 no such mailbox");
        sent.add(email);
    }

    public List<Route> routes(Audit audit) {
        return new AddressResources(resets.addresses(), mail, audit).routes();
    }

    public String lastCode() {
        return sent.getLast().text().replaceFirst("(?s).*\\?(code|confirm)=(\\S+).*", "$2");
    }

    /// Returns a request that succeeds if the routes are called in their order, or empty for other routes.
    public Optional<TestRequest> sampleRequest(Route route) {
        if (routes(_ -> {}).stream().noneMatch(it -> it.id().equals(route.id()))) return Optional.empty();
        TestRequest request = TestRequest.of(route.method(), route.path().text())
                .as(route.id().endsWith("Email") ? "chef" : "root")
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF)
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED);
        if (!route.method().equals("POST")) return Optional.of(request);
        return Optional.of(request.json(Json.text(
                route.id().startsWith("confirm") ? Map.of("code", lastCode()) : Map.of("address", "me@home.example"))));
    }
}
