package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.Rsconnect.succeeded;

import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `pins`: R's `pins` package uses three nodes, and each request goes to a different gateway.
@LongScenario("pins")
@Needs({Needs.Thing.HAPROXY, Needs.Thing.CHROMIUM})
class PinsClientTest {
    private static final String BOARD = """
        library(pins)
        board <- board_connect(cache = tempfile())
        fails <- function(call, text) {
          error <- tryCatch({ call; "no error" }, error = conditionMessage)
          if (!grepl(text, error)) stop(error)
        }
        """;

    @TempDir
    Path directory;

    @Test
    void a_pin_is_written_twice_listed_and_read_only_by_its_audience() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.191.", 3, _ -> "", "publishing: {users: [ada]}\n");
                RoundRobinBalancer balancer = new RoundRobinBalancer(directory, cluster.nodes())) {
            RunningCarrel first = cluster.nodes().getFirst();
            PublishClient ben = new PublishClient(balancer.portal(), first.tokenOf("ben", "content"));
            PublishClient ada = new PublishClient(balancer.portal(), first.tokenOf("ada", "publish"));
            for (RunningCarrel node : cluster.nodes()) ada.at(node);
            run(ada, """
        pin_write(board, head(mtcars), "cars", type = "rds")
        pin_write(board, mtcars, "ada/cars", type = "rds", title = "Road tests")
        for (i in 1:3) pin_write(board, i, "ada/count", type = "json", versioned = FALSE)
        stopifnot(identical(pin_list(board), c("ada/cars", "ada/count")))
        stopifnot(nrow(pin_versions(board, "ada/count")) == 1, pin_read(board, "ada/count") == 3)
        noise <- runif(3e6)
        pin_write(board, noise, "ada/noise", type = "rds")
        stopifnot(identical(pin_read(board, "ada/noise"), noise))
        """);
            String guid = ada.get("/v1/content?name=cars").at("/0/guid").asText();
            run(ben, """
        stopifnot(nrow(pin_search(board)) == 0)
        fails(pin_read(board, "ada/cars"), "find pin")
        """);
            assertThat(statusOfData(ben, guid)).isEqualTo(404);

            ada.permit(guid, "ben", "viewer");
            assertThat(statusOfData(ben, guid)).isEqualTo(200);
            run(ben, """
        stopifnot(identical(pin_list(board), "ada/cars"), identical(pin_search(board, "road")$name, "ada/cars"))
        stopifnot(identical(pin_read(board, "ada/cars"), mtcars))
        versions <- pin_versions(board, "ada/cars")
        stopifnot(identical(versions$active, c(TRUE, FALSE)), !anyNA(versions$created))
        stopifnot(identical(pin_read(board, "ada/cars", version = versions$version[2]), head(mtcars)))
        fails(pin_write(board, iris, "ada/cars", type = "rds"), "403")
        fails(pin_delete(board, "ada/cars"), "403")
        """);

            ada.permit(guid, "admin", "owner");
            PublishClient coOwner = new PublishClient(balancer.portal(), first.tokenOf("admin", "publish"));
            for (RunningCarrel node : cluster.nodes()) coOwner.at(node);
            run(coOwner, """
        stopifnot(identical(pin_read(board, "ada/cars"), mtcars))
        fails(pin_write(board, iris, "cars", type = "rds"), "belongs to ada")
        """);

            // An account that was connected through the browser signs its requests instead of sending a key.
            newComputer().connectByBrowser(balancer.portal(), PublishingClientsTest::authorizeAsAda, BOARD + """
        stopifnot(identical(pin_read(board, "ada/cars"), mtcars))
        old <- pin_versions(board, "ada/cars")$version[2]
        pin_version_delete(board, "ada/cars", old)
        fails(pin_read(board, "ada/cars", version = old), "version")
        pin_delete(board, "ada/cars")
        stopifnot(!pin_exists(board, "ada/cars"))
        """);
            assertThat(statusOfData(ben, guid)).isEqualTo(404);
        }
    }

    private static int statusOfData(PublishClient user, String guid) throws Exception {
        return user.send("GET", "/content/" + guid + "/cars.rds", BodyPublishers.noBody())
                .statusCode();
    }

    private void run(PublishClient user, String code) throws Exception {
        Rsconnect r = newComputer();
        r.laptop().environment.putAll(Map.of("CONNECT_SERVER", user.portal(), "CONNECT_API_KEY", user.key()));
        succeeded(r.run(BOARD + code));
    }

    private Rsconnect newComputer() throws Exception {
        return new Rsconnect(
                new PublisherComputer(Files.createTempDirectory(directory, "home")),
                PublishingClientsTest.client("pins-r", "Rscript"),
                directory.toUri().toString());
    }
}
