package org.carrel.domain.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    private static final SessionId ID = new SessionId("abcdefgh234567ab");
    private static final ProxyRules KEPT = new ProxyRules(ProxyRules.Prefix.KEEP, ProxyRules.Host.PUBLIC);
    private final Addresses own = new Addresses(Set.of("localhost", "127.0.0.1", "[::1]"), Optional.of("localhost"));
    private final Addresses paths = new Addresses(Set.of("r.lab.example"), Optional.empty());

    @Test
    void paths_on_a_session_origin_go_to_the_session() {
        assertThat(at(own, ID + ".localhost", "/api/v1/sessions")).isEqualTo(new Destination.InSession(ID, "", true));
    }

    @Test
    void the_dot_carrel_path_on_a_session_origin_goes_to_carrel() {
        assertThat(at(own, ID + ".localhost", "/.carrel/bar.js"))
                .isEqualTo(new Destination.SessionResource(ID, "", true, "/bar.js"));
        assertThat(at(own, ID + ".localhost", "/.carrelx")).isEqualTo(new Destination.InSession(ID, "", true));
    }

    @Test
    void service_paths_exist_only_on_the_portal_host() {
        Destination.OfService site = new Destination.OfService(new AppId("site"), "/service/site", false, true);
        assertThat(at(own, "localhost", "/service/site/a/b")).isEqualTo(site);
        assertThat(at(paths, "r.lab.example", "/service/site/")).isEqualTo(site);
        assertThat(at(own, ID + ".localhost", "/service/site/")).isEqualTo(new Destination.InSession(ID, "", true));
        assertThat(paths.locate("r.lab.example", "r.lab.example", "/service/site", "a=1"))
                .isEqualTo(new Destination.Redirect(308, "/service/site/?a=1"));
        for (String none : new String[] {"/service/", "/service//x", "/service/No/", "/service/%2e%2e/"})
            assertThat(at(own, "localhost", none)).isInstanceOf(Destination.Unroutable.class);
        assertThat(at(own, "localhost", "/services")).isEqualTo(new Destination.Portal());
    }

    @Test
    void a_legacy_machine_path_is_routed_as_a_session() {
        SessionId machine = new MachinePath("i-0abc", "1234-abcd").session();
        assertThat(machine)
                .isEqualTo(MachinePath.of("i-0abc", new UserId("_1234-abcd")).session());
        assertThat(at(paths, "r.lab.example", "/i-0abc_1234-abcd/files/a_b"))
                .isEqualTo(new Destination.InSession(machine, "/i-0abc_1234-abcd", false));
        assertThat(paths.locate("r.lab.example", "r.lab.example", "/i-0abc_1234-abcd", "a=1"))
                .isEqualTo(new Destination.Redirect(308, "/i-0abc_1234-abcd/?a=1"));
        assertThat(own.locate("localhost", "localhost:8080", "/i-0abc_1234-abcd/x", "a=1"))
                .isEqualTo(new Destination.Redirect(307, "//" + machine + ".localhost:8080/x?a=1"));
        for (String other : List.of(
                "/app/my_app", "/_ada/", "/i-0abc_/", "/i-0abc_Ada/", "/i%2D0abc_ada/", "/i-0abc", "/app_direct/x/"))
            assertThat(at(paths, "r.lab.example", other)).as(other).isEqualTo(new Destination.Portal());
    }

    @Test
    void a_front_has_one_path_on_the_portal_host_without_subpaths() {
        assertThat(at(own, "localhost", "/rserve/engine")).isEqualTo(new Destination.AtFront("engine"));
        for (String wrong :
                new String[] {"/rserve/", "/rserve/engine/", "/rserve/engine/x", "/rserve/E", "/rserve/%65"})
            assertThat(at(own, "localhost", wrong)).isInstanceOf(Destination.Unroutable.class);
        assertThat(at(own, "localhost", "/rserve")).isEqualTo(new Destination.Portal());
    }

    @Test
    void a_service_with_a_host_is_served_only_on_that_host() {
        AppId site = new AppId("site");
        Addresses hosted = with(new Service(List.of(), true, List.of("www.example.org", "example.org"), false));
        Destination there = new Destination.OfService(site, "", true, false);
        assertThat(at(hosted, "www.example.org", "/service/site/a")).isEqualTo(there);
        assertThat(at(hosted, "example.org", "/")).isEqualTo(there);
        assertThat(at(hosted, "www.example.org", "/api/v1/sessions")).isEqualTo(there);
        assertThat(at(hosted, "www.example.org", "/s/" + ID + "/")).isEqualTo(there);
        assertThat(at(hosted, "www.example.org", "/.carrel/enter"))
                .isEqualTo(new Destination.ServiceResource(site, "/enter"));
        assertThat(hosted.locate("localhost", "localhost:8080", "/service/site/a", "b=1"))
                .isEqualTo(new Destination.Redirect(307, "//www.example.org:8080/a?b=1"));
        for (String other : new String[] {"a.www.example.org", "www.example.org.", "ww.example.org", "www.example.or"})
            assertThat(at(hosted, other, "/")).isInstanceOf(Destination.Unroutable.class);
    }

    @Test
    void a_service_host_cannot_shadow_the_portal_or_a_session() {
        Addresses greedy =
                with(new Service(List.of(), true, List.of("localhost", "127.0.0.1", ID + ".localhost"), false));
        assertThat(at(greedy, "localhost", "/")).isEqualTo(new Destination.Portal());
        assertThat(at(greedy, "127.0.0.1", "/")).isEqualTo(new Destination.Portal());
        assertThat(at(greedy, ID + ".localhost", "/")).isEqualTo(new Destination.InSession(ID, "", true));
    }

    @Test
    void services_on_the_portal_host_are_sandboxed_unless_trusted() {
        Addresses trusting = with(new Service(List.of(), true, List.of(), true));
        assertThat(at(trusting, "localhost", "/service/site/"))
                .isEqualTo(new Destination.OfService(new AppId("site"), "/service/site", false, false));
        assertThat(at(trusting, "localhost", "/service/sites/"))
                .isEqualTo(new Destination.OfService(new AppId("sites"), "/service/sites", false, true));
    }

    private Addresses with(Service site) {
        App app = FakeAgent.app("site", "Site", Audience.EVERYBODY).asService(site);
        return own.with(ServiceAddresses.of(List.of(app)));
    }

    @Test
    void a_path_prefix_also_works_on_the_session_origin() {
        assertThat(at(own, ID + ".localhost", "/s/" + ID + "/tree"))
                .isEqualTo(new Destination.InSession(ID, "/s/" + ID, true));
    }

    @Test
    void the_portal_host_redirects_session_paths_to_the_session_origin() {
        assertThat(own.locate("localhost", "localhost:8080", "/s/" + ID + "/x", "a=1"))
                .isEqualTo(new Destination.Redirect(307, "//" + ID + ".localhost:8080/x?a=1"));
    }

    @Test
    void an_ip_address_uses_path_mode() {
        assertThat(at(own, "127.0.0.1", "/s/" + ID + "/x")).isEqualTo(new Destination.InSession(ID, "/s/" + ID, false));
        assertThat(own.addressOf(ID, ProxyRules.PLAIN, "http", "[::1]:8080")).isEqualTo("/s/" + ID + "/");
    }

    @Test
    void a_missing_slash_is_added_once() {
        assertThat(paths.locate("r.lab.example", "r.lab.example", "/s/" + ID, "q"))
                .isEqualTo(new Destination.Redirect(308, "/s/" + ID + "/?q"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example",
                "abcdefgh234567a1.localhost",
                "x.abcdefgh234567ab.localhost",
                "",
                "localhost.",
                "0x7f000001"
            })
    void unknown_hosts_get_421(String host) {
        assertThat(at(own, host, "/"))
                .isInstanceOfSatisfying(
                        Destination.Unroutable.class,
                        nowhere -> assertThat(nowhere.status()).isEqualTo(421));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/s/ABCDEFGH234567AB/", "/s/abc/", "/s//", "/s/abcdefgh234567abc/"})
    void an_invalid_session_id_has_no_destination(String path) {
        assertThat(at(paths, "r.lab.example", path)).isInstanceOf(Destination.Unroutable.class);
    }

    @Test
    void returns_the_address_of_a_session() {
        assertThat(own.addressOf(ID, ProxyRules.PLAIN, "http", "localhost:8080"))
                .isEqualTo("http://" + ID + ".localhost:8080/");
        assertThat(own.addressOf(ID, KEPT, "https", "localhost"))
                .isEqualTo("https://" + ID + ".localhost/s/" + ID + "/");
    }

    private static Destination at(Addresses addresses, String host, String path) {
        return addresses.locate(host, host + ":8080", path, "");
    }

    @Test
    void the_portal_is_isolated_only_if_no_app_can_run_on_its_origin() {
        Addresses own = new Addresses(Set.of("lab.example", "127.0.0.1"), Optional.of("content.example"));
        assertThat(own.isPortalIsolated("lab.example:8443")).isTrue();
        assertThat(own.isPortalIsolated("127.0.0.1:8443")).isFalse();
        assertThat(own.with(new ServiceAddresses(Map.of(), Map.of(), Set.of(new AppId("trusted"))))
                        .isPortalIsolated("lab.example"))
                .isFalse();
    }
}
