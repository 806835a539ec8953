package org.carrel.feature.acme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.jspecify.annotations.Nullable;

/// The status of the certificate that Carrel obtains automatically.
/// @param state `pending` if an order will start shortly, `ordering`, `failed` if the last order failed, or `valid`
/// @param names the host names that the settings require
/// @param directory the URL of the certificate authority's ACME directory
/// @param servedNames the names in the certificate in use; empty while the gateway serves a self-signed certificate
/// @param serial the serial number of the certificate in use, in hexadecimal
/// @param nextOrderAt when the certificate will be renewed, or when a failed order will be retried
/// @param node the gateway that is ordering, or whose order failed
/// @param error why the last order failed
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CertificateInfo(
        String state,
        List<String> names,
        String directory,
        List<String> servedNames,
        @Nullable String serial,
        @Nullable Instant expiresAt,
        @Nullable Instant nextOrderAt,
        @Nullable String node,
        @Nullable String error) {
    public static final String PATH = ApiProtocol.ROOT + "/certificate";
    public static final String RENEW_PATH = PATH + "/renew";

    public static final String PENDING = "pending";
    public static final String ORDERING = "ordering";
    public static final String FAILED = "failed";
    public static final String VALID = "valid";
}
