package org.carrel.e2e;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.support.FreePort;
import org.carrel.support.engines.SlurmCluster;
import org.carrel.support.engines.TestImage;

/// The real Slurm, on which ada and ben have the accounts `user1` and `user2`. No other test may use it meanwhile.
final class SlurmScenarioEngine implements ScenarioEngine {
    private final SlurmCluster cluster;
    private final Path counter;
    private final Set<String> earlierJobs;

    SlurmScenarioEngine() throws Exception {
        cluster = SlurmCluster.get();
        counter = cluster.sharedDirectory("counter");
        cluster.run("install", "-m", "644", "src/test/engines/counter/app.R", counter.toString());
        earlierJobs = Set.copyOf(recordedJobNames());
    }

    @Override
    public String name() {
        return "slurm";
    }

    @Override
    public String settings() throws Exception {
        return """
    inside: {listen: "0.0.0.0:%d"}
    sessions: {accounts: {ada: user1, ben: user2}}
    slurm: {carrel: %s}
    """.formatted(FreePort.next(), Path.of("carrel").toAbsolutePath());
    }

    @Override
    public String tinyApp() throws Exception {
        return """
    {kind: web, engine: slurm, memory: 200M, \
    command: [busybox, httpd, -f, -p, "127.0.0.1:{port}", -h, %s/srv/www]}""".formatted(TestImage.TINY.directory());
    }

    @Override
    public String counterApp() {
        return "{kind: shiny, engine: slurm, path: %s, memory: 500M}".formatted(counter);
    }

    @Override
    public String jupyterApp() {
        return "kind: jupyter, engine: slurm, memory: 500M";
    }

    @Override
    public String describeWorkloads() throws Exception {
        return cluster.run("scontrol", "--details", "show", "job");
    }

    @Override
    public void createFileInHome(String session, String name) throws Exception {
        cluster.runAs("user1", "sh", "-c", "touch ~user1/" + name);
    }

    @Override
    public URI startBareCounter() throws Exception {
        String command = "R --no-echo -e \"shiny::runApp('%s', 8000, host = '0.0.0.0')\"".formatted(counter);
        cluster.runAs("user1", "sbatch", "--job-name=bare", "--nodelist=c1", "--mem=500M", "--wrap", command);
        return URI.create("http://c1:8000/");
    }

    @Override
    public void stopBareCounter() throws Exception {
        cluster.run("scancel", "--name=bare");
    }

    @Override
    public String hostOf(String session) throws Exception {
        return cluster.run("squeue", "--noheader", "--user=user1", "--format=%N %j")
                .lines()
                .filter(job -> job.contains(session))
                .map(job -> job.substring(0, job.indexOf(' ')))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public List<String> submittedSessions() throws Exception {
        return recordedJobNames().stream()
                .filter(job -> !earlierJobs.contains(job))
                .map(job -> job.replaceFirst("^carrel-(\\w+)-.*", "$1"))
                .toList();
    }

    private List<String> recordedJobNames() throws Exception {
        return cluster.run(
                        "sacct",
                        "--allusers",
                        "--allocations",
                        "--duplicates",
                        "--starttime=now-7days",
                        "--noheader",
                        "--parsable2",
                        "--format=JobName")
                .lines()
                .toList();
    }

    @Override
    public List<String> resources() throws Exception {
        List<String> found = new ArrayList<>(
                cluster.run("squeue", "--noheader", "--format=%i %j %T").lines().toList());
        for (String node : List.of("c1", "c2"))
            cluster.on(node, "find", "/tmp", "-maxdepth", "1", "-name", "carrel*")
                    .lines()
                    .forEach(path -> found.add(node + ":" + path));
        return found;
    }

    @Override
    public void close() throws Exception {
        cluster.run("scancel", "--partition=short");
    }
}
