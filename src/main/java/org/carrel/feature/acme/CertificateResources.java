package org.carrel.feature.acme;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.acme.api.CertificateInfo;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints that show and renew the automatic certificate.
final class CertificateResources {
    private final Optional<RenewalScheduler> scheduler;
    private final Runnable checkNow;
    private final Audit audit;

    CertificateResources(Optional<RenewalScheduler> scheduler, Runnable checkNow, Audit audit) {
        this.scheduler = scheduler;
        this.checkNow = checkNow;
        this.audit = audit;
    }

    /// Returns endpoints that explain that automatic HTTPS is off.
    static CertificateResources disabled() {
        return new CertificateResources(Optional.empty(), () -> {}, _ -> {});
    }

    List<Route> routes() {
        return List.of(
                Route.get(CertificateInfo.PATH, "getCertificate", "Show the status of the automatic TLS certificate")
                        .requires(AccessRule.ADMIN)
                        .answers(200, CertificateInfo.class, "the status of the certificate")
                        .fails(404, "automatic HTTPS is off")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(call -> ApiCall.json(200, scheduler(call).status())),
                Route.post(CertificateInfo.RENEW_PATH, "renewCertificate", "Order a new TLS certificate now")
                        .requires(AccessRule.ADMIN)
                        .answers(202, CertificateInfo.class, "an order is running or will start shortly")
                        .fails(404, "automatic HTTPS is off")
                        .fails(409, "this node does not have the gateway role")
                        .fails(429, "the certificate authority has asked Carrel to wait")
                        .handledBy(this::renew));
    }

    private Answer renew(ApiCall call) {
        RenewalScheduler renewals = scheduler(call);
        Optional<Instant> limit = renewals.requestOrder();
        if (limit.isPresent())
            throw call.refuse(429, "the certificate authority accepts no further order until " + limit.get());
        audit.note(call.auditEntry(EventType.CERTIFICATE_REQUESTED).withRequest(call.head()));
        checkNow.run();
        return ApiCall.json(202, renewals.status());
    }

    private RenewalScheduler scheduler(ApiCall call) {
        if (scheduler.isEmpty())
            throw call.refuse(404, "automatic HTTPS is off; to turn it on, add tls.acme to the settings");
        if (!scheduler.get().isGateway())
            throw call.refuse(409, "only gateways have the certificate; repeat the request on a gateway");
        return scheduler.get();
    }
}
