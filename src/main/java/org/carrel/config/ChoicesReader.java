package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choice.Option;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Resources;

/// Reads an app's `choices` setting, which defines what users can select when they start a session.
final class ChoicesReader {
    private static final String NAME_FORMAT = "1 to 60 characters (letters, digits, \".\", \"_\" and \"-\")";

    static final Setting<Void> CHOICES = Setting.of("choices", namedSections())
            .help("[Options that users select](choices.md) when they start a session, such as the memory size"
                    + " or the R version.");
    private static final Setting<String> TITLE = CHOICES.declare("title", parsedBy(AppReader::title))
            .describeDefault("derived from the choice's name")
            .help("The label of the choice in the form.");
    static final Setting<Void> OPTIONS = CHOICES.declare(
                    "options", namedSections().or(listOf(text())))
            .describeDefault("required")
            .help("Up to 100 options. Give either a list of option names, or a mapping from option names to"
                    + " their settings. The first option is the default.");
    private static final Setting<String> OPTION_TITLE = OPTIONS.declare("title", parsedBy(AppReader::title))
            .describeDefault("the option's name")
            .help("The label of the option in the form.");
    private static final Setting<String> OPTION_IMAGE = OPTIONS.declareLike(AppKeys.IMAGE)
            .describeDefault("the app's value")
            .help("Overrides the `image` of the app.");
    private static final Setting<Map<String, String>> OPTION_NEEDS = OPTIONS.declareLike(AppKeys.NEEDS)
            .help("The labels that a node must have, in addition to the app's own `needs`.");

    static {
        // The readers of an app read these keys of an option too.
        for (Setting<?> key :
                List.of(AppKeys.MEMORY, AppKeys.MEMORY_LIMIT, AppKeys.CPU, AppKeys.CPU_LIMIT, AppKeys.GPUS))
            OPTIONS.declareLike(key)
                    .describeDefault("the app's value")
                    .help("Overrides the [app setting](apps.md#app-settings) of the same name.");
        for (Setting<?> key : List.of(AppKeys.USERS, AppKeys.GROUPS))
            OPTIONS.declareLike(key)
                    .describeDefault("all users who may start the app")
                    .help("The users and groups who may select the option. Other users do not see the option. You"
                            + " cannot restrict access to the first option, because it is the default.");
        OPTIONS.declareLike(AppKeys.ENV)
                .help("Environment variables for the session, in addition to the app's own `env`.");
    }

    private final Resources demand;
    private final Optional<ContainerReader> containers;
    private final EngineReader engine;

    /// @param demand the resources that the app requests
    /// @param containers the reader for image names, or empty if the app does not run in a container
    ChoicesReader(Resources demand, Optional<ContainerReader> containers, EngineReader engine) {
        this.demand = demand;
        this.containers = containers;
        this.engine = engine;
    }

    /// Reads the choices. Invalid choices are reported and omitted.
    Choices read(SectionReader app) {
        Optional<SectionReader> section = app.section(CHOICES);
        if (section.isEmpty()) return Choices.NONE;
        List<Choice> choices = new ArrayList<>();
        for (String name : section.get().keys()) {
            if (!Choice.isName(name))
                section.get()
                        .error(
                                CHOICES.entry(name),
                                "is not a valid choice name; use 1 to 30 characters (a-z, 0-9 and -), starting"
                                        + " with a letter. The names \"to\", \"on\" and \"ticket\" are reserved");
            else
                section.get()
                        .section(CHOICES.entry(name))
                        .flatMap(one -> choice(name, one))
                        .ifPresent(choices::add);
        }
        if (choices.size() <= Choices.MAX_CHOICES) return new Choices(choices, Selection.NONE);
        app.error(CHOICES, "can have at most " + Choices.MAX_CHOICES + " choices");
        return Choices.NONE;
    }

    private Optional<Choice> choice(String name, SectionReader section) {
        String title = section.find(TITLE).orElseGet(() -> AppReader.titleOf(name));
        List<Option> options = section.isSection(OPTIONS)
                ? options(section.sectionOrEmpty(OPTIONS))
                : section.list(OPTIONS, ChoicesReader::plainOption).orElse(List.of());
        section.rejectUnknownKeys();
        if (options.isEmpty()) {
            section.error(
                    OPTIONS,
                    "must list the options, either as [small, large] or"
                            + " as a section with one entry for each option");
            return Optional.empty();
        }
        if (options.size() > Choice.MAX_OPTIONS)
            section.error(OPTIONS, "can have at most " + Choice.MAX_OPTIONS + " options");
        else if (options.stream().map(Option::name).distinct().count() < options.size())
            section.error(OPTIONS, "contains a duplicate option");
        else if (!options.getFirst().audience().equals(Audience.EVERYBODY))
            section.error(
                    OPTIONS,
                    "must start with an option that is available to all users, because the first option is"
                            + " the default. Remove the `users` and `groups` settings from the first option");
        else return Optional.of(new Choice(name, title, options));
        return Optional.empty();
    }

    /// Creates an option that changes no settings. Only the app itself interprets such an option.
    private static Option plainOption(String name) {
        if (!Choice.isOption(name))
            throw new InvalidValueException("must contain only names that have " + NAME_FORMAT, name);
        return new Option(name, name, Audience.EVERYBODY, AppChanges.NONE);
    }

    private List<Option> options(SectionReader section) {
        List<Option> options = new ArrayList<>();
        for (String name : section.keys())
            if (!Choice.isOption(name))
                section.error(OPTIONS.entry(name), "is not a valid option name; use " + NAME_FORMAT);
            else section.section(OPTIONS.entry(name)).ifPresent(one -> options.add(option(name, one)));
        return options;
    }

    private Option option(String name, SectionReader section) {
        String title = section.find(OPTION_TITLE).orElse(name);
        Audience audience = AppReader.audience(section, Optional.empty());
        ResourceReader resources = ResourceReader.read(section, demand);
        if (section.has(OPTION_IMAGE) && containers.isEmpty())
            section.error(OPTION_IMAGE, "can only be used if the app itself has an `image` setting");
        AppChanges changes = new AppChanges(
                resources.cpuMillis(),
                resources.memoryBytes(),
                resources.gpus(),
                resources.cpuLimit(),
                resources.memoryLimit(),
                containers.flatMap(images -> section.value(OPTION_IMAGE, images::image)),
                LabelsReader.read(section, OPTION_NEEDS),
                AppReader.environment(section),
                engine.values(section));
        section.rejectUnknownKeys();
        return new Option(name, title, audience, changes);
    }
}
