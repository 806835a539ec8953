package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.e2e.SimpleHttp;
import org.carrel.support.Await;

/// The actions on email addresses and forgotten passwords.
final class ResetLinks {
    private final Cluster cluster;
    private final Model model;
    private final Picker pick;
    /// Each account takes part once, because a second link within five minutes is not sent.
    private final Set<Account> served = new HashSet<>();
    /// The codes of the links that were used, or whose address was removed.
    private final List<String> spent = new ArrayList<>();

    ResetLinks(Cluster cluster, Model model, Picker pick) {
        this.cluster = cluster;
        this.model = model;
        this.pick = pick;
    }

    /// Confirms an address and requests a link. The address is removed if the link is not used, or is refused.
    String forgetPassword(Gateway at) throws Exception {
        Account user = pick.user(
                at, it -> !it.hasNewPassword && !it.member(Account.ADMIN).isGrantedAt(at) && !served.contains(it));
        String code = requestLink(at, user);
        String password = "forgotten-desk-" + model.nextNumber();
        boolean isReset = !pick.oneIn(3) && accepts(at, code, password);
        if (isReset) user.setPasswordAt(at, password);
        else
            at.send(SimpleHttp.basic(user.name, user.password), "DELETE", "me/email", Map.of())
                    .requireRevoked();
        spent.add(code);
        return user + (isReset ? " reset the password" : " removed the address of a reset link");
    }

    /// Not even the other side of a partition may accept the link.
    String reuseLink(Gateway at) throws Exception {
        Picker.onlyIf(!spent.isEmpty());
        assertThat(accepts(at, spent.getLast(), "a-second-use"))
                .as("a spent reset link works")
                .isFalse();
        return "a spent reset link was refused";
    }

    List<String> returnedLinks() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (String code : spent) {
                boolean opens = at.send(Map.of(), "GET", "/reset-password?code=" + code, Map.of())
                        .isOk();
                new Comparison(at, violations).expect(false, opens, "the reset link " + code);
            }
        return violations;
    }

    private String requestLink(Gateway at, Account user) throws Exception {
        String address = user.name + model.nextNumber() + "@lab.example";
        at.send(SimpleHttp.basic(user.name, user.password), "POST", "me/email", Map.of("address", address))
                .require();
        served.add(user);
        at.send(user, "POST", "me/email/confirmation", Map.of("code", awaitCode(at, address, "?confirm=")))
                .require();
        at.submit("/forgot-password", "user=" + address);
        return awaitCode(at, address, "?code=");
    }

    private String awaitCode(Gateway at, String address, String prefix) throws Exception {
        Supplier<Optional<String>> code = () -> cluster.mailsFrom(at).stream()
                .filter(mail -> mail.contains(address) && mail.contains(prefix))
                .flatMap(mail ->
                        mail.substring(mail.indexOf(prefix) + prefix.length()).lines())
                .findFirst();
        Await.until(
                "an email to " + address,
                Duration.ofMinutes(2),
                () -> code.get().isPresent());
        return code.get().orElseThrow();
    }

    private static boolean accepts(Gateway at, String code, String password) throws Exception {
        try {
            at.submit("/reset-password", "code=" + code + "&password=" + password);
            return true;
        } catch (Gateway.Refused _) {
            return false;
        }
    }
}
