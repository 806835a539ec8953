package org.carrel.e2e;

import static org.carrel.e2e.Rsconnect.succeeded;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `pins`: pins for Python uses three nodes, and each request goes to a different gateway.
@LongScenario("pins")
@Needs(Needs.Thing.HAPROXY)
class PinsForPythonTest {
    private static final String BOARD = """
        import os, pandas, pathlib, pins, requests
        board = pins.board_connect()
        cars = pandas.DataFrame({"speed": [4, 7, 8]})
        def versions(name):
            return list(board.pin_versions(name).version)
        def fails(call, text):
            try:
                call()
            except Exception as error:
                assert text in repr(error), repr(error)
            else:
                raise AssertionError("no error")
        def read_without_key():
            return pins.board_url(os.environ["CONNECT_SERVER"], {"cars": "content/cars/"}).pin_read("cars")
        """;

    @TempDir
    Path directory;

    @Test
    void pins_are_written_read_shared_and_deleted() throws Exception {
        String settings = "publishing: {users: [ada], visitors: 3}\n";
        try (LocalCluster cluster = new LocalCluster("127.0.253.", 3, _ -> "", settings);
                RoundRobinBalancer balancer = new RoundRobinBalancer(directory, cluster.nodes())) {
            RunningCarrel first = cluster.nodes().getFirst();
            PublishClient ben = new PublishClient(balancer.portal(), first.tokenOf("ben", "content"));
            PublishClient ada = new PublishClient(balancer.portal(), first.tokenOf("ada", "publish"));
            for (RunningCarrel node : cluster.nodes()) ada.at(node);
            run(ada, """
        board.pin_write(cars.head(1), "ada/cars", type="csv")
        board.pin_write(cars, "ada/cars", type="csv", title="Road tests", description="Two\\nlines")
        for i in range(5):
            board.pin_write([i], "ada/count", type="json")
            assert board.pin_read("ada/count") == [i]
        board.pin_versions_prune("ada/count", n=2)
        assert [board.pin_read("ada/count", it) for it in versions("ada/count")] == [[3], [4]]
        fails(lambda: board.pin_version_delete("ada/count", versions("ada/count")[1]), "latest pin version")
        board.pin_delete("ada/count")
        assert not board.pin_exists("ada/count")
        for i in range(3):
            board.pin_write([i], "ada/count", type="json", versioned=False)
        assert len(versions("ada/count")) == 1 and board.pin_read("ada/count") == [2]
        pathlib.Path("field notes.txt").write_text("dry")
        board.pin_upload("field notes.txt", "ada/notes")
        assert pathlib.Path(board.pin_download("ada/notes")[0]).read_text() == "dry"
        assert board.pin_list() == ["ada/cars", "ada/count", "ada/notes"]
        """);
            String guid = ada.get("/v1/content?name=cars").at("/0/guid").asText();
            ada.permit(guid, "ben", "viewer");
            run(ben, """
        assert board.pin_list() == list(board.pin_search("road").name) == ["ada/cars"]
        assert board.pin_read("ada/cars").equals(cars)
        assert board.pin_read("ada/cars", versions("ada/cars")[0]).equals(cars.head(1))
        assert not board.pin_exists("ada/count") and not board.pin_exists("ben/cars")
        fails(lambda: board.pin_read("ada/cars", "1"), "missing version")
        fails(lambda: board.pin_write([1], "ada/cars", type="json"), "'code': 22")
        fails(lambda: board.pin_delete("ada/cars"), "'code': 22")
        """);

            ada.awaitTask(ada.deploy(
                    guid,
                    ada.get("/v1/content/" + guid + "/bundles").at("/1/id").asText(),
                    true));
            run(ada, """
        assert board.pin_read("ada/cars").equals(cars.head(1))
        board.pin_write(cars, "ada/cars", type="csv", access_type="all")
        fails(read_without_key, "401")
        """);
            run(ada, """
        requests.post(os.environ["CONNECT_SERVER"] + "/api/v1/published/cars/options",
                      json={"name": "keyless", "value": "on"},
                      headers={"Authorization": "Bearer " + os.environ["CONNECT_API_KEY"]}).raise_for_status()
        """);
            run(ben, "assert read_without_key().equals(cars)");
            succeeded(computerOf(ada).run(PublishingClientsTest.client("pins-r", "Rscript"), "-e", """
        library(pins)
        public <- board_url(c(cars = paste0(Sys.getenv("CONNECT_SERVER"), "/content/cars/")))
        stopifnot(identical(pin_read(public, "cars")$speed, c(4L, 7L, 8L)))
        pin_write(board_connect(), data.frame(speed = 9), "ada/cars", type = "csv")
        stopifnot(identical(pin_read(public, "cars")$speed, 9L))
        """));
            run(ben, "assert list(board.pin_read('ada/cars').speed) == [9]");
        }
    }

    private void run(PublishClient user, String code) throws Exception {
        succeeded(computerOf(user).run(PublishingClientsTest.client("pins-python", "python"), "-c", BOARD + code));
    }

    private PublisherComputer computerOf(PublishClient user) throws Exception {
        PublisherComputer computer = new PublisherComputer(Files.createTempDirectory(directory, "home"));
        computer.environment.putAll(Map.of("CONNECT_SERVER", user.portal(), "CONNECT_API_KEY", user.key()));
        return computer;
    }
}
