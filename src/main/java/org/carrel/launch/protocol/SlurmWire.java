package org.carrel.launch.protocol;

import static org.carrel.launch.protocol.StarterWire.readBoolean;
import static org.carrel.launch.protocol.StarterWire.readEnum;
import static org.carrel.launch.protocol.StarterWire.text;
import static org.carrel.launch.protocol.StarterWire.write;
import static org.carrel.launch.protocol.StarterWire.writeEnum;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes a [SlurmCommand] in the format of [StarterWire].
final class SlurmWire {
    private enum Type {
        SUBMIT,
        CANCEL,
        LIST_JOBS,
        HISTORY,
        QUERY
    }

    private SlurmWire() {}

    static void encode(DataOutputStream out, SlurmCommand command) throws IOException {
        switch (command) {
            case SlurmCommand.Submit(var name, var job, var script) -> {
                writeEnum(out, Type.SUBMIT);
                for (String text : List.of(name, job.partition(), job.account(), job.qos())) write(out, text);
                out.writeInt(job.minutes());
                out.writeInt(job.cpus());
                out.writeLong(job.memoryMib());
                write(out, job.gpuType());
                out.writeInt(job.gpus());
                write(out, script);
            }
            case SlurmCommand.Cancel(var name) -> write(writeEnum(out, Type.CANCEL), name);
            case SlurmCommand.ListJobs(var isOwnOnly, var marker) -> {
                writeEnum(out, Type.LIST_JOBS).writeBoolean(isOwnOnly);
                write(out, marker);
            }
            case SlurmCommand.History(var name, var hours) -> {
                write(writeEnum(out, Type.HISTORY), name);
                out.writeInt(hours);
            }
            case SlurmCommand.Query query -> writeEnum(writeEnum(out, Type.QUERY), query);
        }
    }

    static SlurmCommand decode(ByteBuffer in) throws IOException {
        return switch (readEnum(in, Type.values())) {
            case SUBMIT -> new SlurmCommand.Submit(text(in), allocation(in), text(in));
            case CANCEL -> new SlurmCommand.Cancel(text(in));
            case LIST_JOBS -> new SlurmCommand.ListJobs(readBoolean(in), text(in));
            case HISTORY -> new SlurmCommand.History(text(in), in.getInt());
            case QUERY -> readEnum(in, SlurmCommand.Query.values());
        };
    }

    private static SlurmCommand.Allocation allocation(ByteBuffer in) throws IOException {
        return new SlurmCommand.Allocation(
                text(in), text(in), text(in), in.getInt(), in.getInt(), in.getLong(), text(in), in.getInt());
    }
}
