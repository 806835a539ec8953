package org.carrel.feature.courses;

import java.io.IOException;
import java.util.List;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel course-editors`.
@Command(
        name = "course-editors",
        description = "Show or set which courses start editors before class.",
        footer = {"", "Examples:", "  carrel course-editors", "  carrel course-editors on ID"})
public final class CourseEditorsCommand extends ApiCommand {
    @Parameters(
            paramLabel = "[on ID | off ID]",
            arity = "0..2",
            description = "Without arguments, the command lists your courses.")
    List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, CommandException {
        boolean isChange = arguments.size() == 2 && List.of("on", "off").contains(arguments.getFirst());
        if (!isChange && !arguments.isEmpty())
            throw new CommandException(ExitCode.USAGE, "Use no arguments, `on ID` or `off ID`.");
        List<CourseInfo> courses = client().list(CourseResources.COURSES, CourseInfo.class);
        if (isChange) courses = List.of(change(courses));
        if (server.json) printJsonItems(courses);
        else
            printTable(
                    List.of("ID", "TITLE", "EDITORS", "READY"),
                    courses.stream().map(CourseEditorsCommand::row).toList());
        return ExitCode.OK.code();
    }

    private CourseInfo change(List<CourseInfo> courses) throws IOException, CommandException {
        CourseInfo course = courses.stream()
                .filter(it -> it.id().equals(arguments.getLast()))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.FAILED,
                        "You have no course with this ID. To list the IDs, run: carrel course-editors"));
        CourseRequest plan = course.plan().withEditors(arguments.getFirst().equals("on"));
        return client().post(CourseResources.COURSES + "/" + course.id(), plan, CourseInfo.class);
    }

    private static List<String> row(CourseInfo course) {
        return List.of(
                course.id(),
                course.plan().title(),
                Boolean.TRUE.equals(course.plan().editors()) ? "on" : "off",
                String.valueOf(course.next() == null ? 0 : course.next().ready()));
    }
}
