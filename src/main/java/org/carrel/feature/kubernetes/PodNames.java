package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.Container;
import org.carrel.domain.session.SessionId;

/// The names by which Carrel finds its objects again. Running pods and existing homes depend on them.
final class PodNames {
    static final String APP_CONTAINER = "app";
    static final String INSIDE_CONTAINER = "inside";
    static final String MANAGER_LABEL = "app.kubernetes.io/managed-by";
    static final String SESSION_LABEL = "org.carrel.session";
    /// Distinguishes the pods of the Carrel nodes that share a namespace.
    static final String NODE_LABEL = "org.carrel.node";
    static final String HOME_LABEL = "org.carrel.home";
    /// This is an annotation, because a user name need not be a valid label value.
    static final String USER_ANNOTATION = "org.carrel.user";
    static final String GATE = "org.carrel.secret";

    private PodNames() {}

    /// Returns the name of the session's pod and of its Secret.
    static String of(SessionId id) {
        return "carrel-" + id;
    }

    static Map<String, String> standardLabels(String installation, String component) {
        return Map.of(
                MANAGER_LABEL,
                "carrel",
                "app.kubernetes.io/instance",
                installation,
                "app.kubernetes.io/component",
                component);
    }

    static boolean isReserved(String label) {
        return label.startsWith(Container.RESERVED_LABEL_PREFIX)
                || standardLabels("", "").containsKey(label);
    }

    /// Returns the pod's session. A copy of a pod, which has the same labels but another name, has no session.
    static Optional<SessionId> sessionOf(JsonNode pod) {
        return Optional.of(pod.at("/metadata/labels").path(SESSION_LABEL).asText())
                .filter(SessionId::isWellFormed)
                .map(SessionId::new)
                .filter(id -> of(id).equals(pod.at("/metadata/name").asText()));
    }
}
