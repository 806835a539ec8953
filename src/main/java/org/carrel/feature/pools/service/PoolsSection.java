package org.carrel.feature.pools.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.Suggestion;
import org.carrel.config.AppKeys;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolRules;

/// Declares the `pools` section of the settings, and the pool of the demo.
final class PoolsSection extends SettingsSection<List<PoolSettings>> {
    private static final String DEMO_POOL = "rstudio";

    PoolsSection() {
        super(PoolKeys.POOLS);
    }

    @Override
    protected List<PoolSettings> read(SectionReader top, Path base, Settings core) {
        List<PoolSettings> pools = PoolReader.read(top, base);
        List<String> names = pools.stream().map(PoolSettings::name).toList();
        for (MachineApp app : core.catalog().machines()) {
            if (names.isEmpty() || names.contains(app.pool())) continue;
            SectionReader section = top.sectionOrEmpty(AppKeys.APPS)
                    .sectionOrEmpty(AppKeys.APPS.entry(app.id().value()));
            section.warning(
                    AppKeys.POOL,
                    "refers to the pool \"" + SettingsTree.forDisplay(app.pool())
                            + "\", which is not in this file; check that the pool is defined on another node"
                            + Suggestion.hint(app.pool(), names));
        }
        return List.copyOf(pools);
    }

    @Override
    protected List<String> summary(Settings settings) {
        return settings.of(this).stream().map(PoolsSection::describe).toList();
    }

    private static String describe(PoolSettings pool) {
        String readiness = pool.rental().ports().agent().isPresent()
                ? "at least " + pool.rules().minFree() + " kept ready for new users"
                : "launched on demand";
        return "pool " + pool.name() + ": up to "
                + SettingsCheck.pluralize(pool.rules().max(), "machine") + " on EC2 ("
                + pool.rental().instance().type() + ", "
                + pool.rental().instance().image() + "), " + readiness;
    }

    @Override
    public Settings addToDemo(Settings demo, boolean isFirstNode) {
        return demo.with(this, isFirstNode ? List.of(demoPool()) : List.of()).withMachines(List.of(demoApp()));
    }

    private static MachineApp demoApp() {
        return new MachineApp(
                new AppId("machine"),
                DEMO_POOL,
                "A machine of your own",
                "A cloud machine that is started for you and shut down when idle. The demo only simulates it.",
                Audience.EVERYBODY);
    }

    /// Returns the demo's simulated pool. The demo uses it for the "machine" app, for the legacy pool API and for
    /// the pools page.
    private static PoolSettings demoPool() {
        PoolRules rules = new PoolRules(
                DEMO_POOL,
                4,
                1,
                0,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2.withLag(EngineGuarantees.MIN_LAG));
        MachineTemplate rental = new MachineTemplate(
                rules.name(),
                "RStudio",
                new MachineTemplate.Provider("", Optional.empty()),
                new MachineTemplate.Instance("demo", "demo", false),
                MachineTemplate.Access.DEFAULT,
                "",
                "",
                Map.of(),
                new MachineTemplate.Ports(0, Optional.empty()),
                false);
        return new PoolSettings(rules, rental, true);
    }
}
