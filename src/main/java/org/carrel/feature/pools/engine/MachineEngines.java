package org.carrel.feature.pools.engine;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.time.InstantSource;
import org.carrel.base.file.OptionalLibrary;
import org.carrel.feature.pools.model.MachineTemplate;

/// Loads cloud providers on demand. A provider's client consists of many JAR files that only pools need.
public final class MachineEngines {
    private static final String EC2 = "org.carrel.feature.pools.engine.ec2.";

    private MachineEngines() {}

    /// @throws IOException if Carrel was installed without the EC2 client
    public static MachineEngine ec2(MachineTemplate template, InstantSource time) throws IOException {
        try {
            return (MachineEngine) openEc2()
                    .loadClass(EC2 + "Ec2Engine")
                    .getConstructor(MachineTemplate.class, InstantSource.class)
                    .newInstance(template, time);
        } catch (InvocationTargetException refused) {
            throw new IOException(
                    "could not create the EC2 client for the pool " + template.pool() + ": " + refused.getCause(),
                    refused);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the EC2 client library is not installed: " + missing, missing);
        }
    }

    /// Opens the EC2 client library. Call this method before dropping root privileges; see `OptionalLibrary.open`.
    public static ClassLoader openEc2() throws IOException {
        return OptionalLibrary.open("ec2", EC2);
    }
}
