package org.carrel.feature.pools.engine;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.time.InstantSource;
import org.carrel.feature.pools.model.Rental;
import org.carrel.base.file.OptionalLibrary;

/// Engines by their names in the settings. The client of one is a crowd of jars that only pools need.
public final class MachineEngines {
    private static final String EC2 = "org.carrel.launch.ec2.";

    private MachineEngines() {}

    /// @throws IOException when this program was installed without it
    public static MachineEngine ec2(Rental rental, InstantSource time) throws IOException {
        try {
            return (MachineEngine) openEc2()
                    .loadClass(EC2 + "Ec2Engine")
                    .getConstructor(Rental.class, InstantSource.class)
                    .newInstance(rental, time);
        } catch (InvocationTargetException refused) {
            throw new IOException(
                    "could not create the EC2 client for the pool " + rental.pool() + ": " + refused.getCause(),
                    refused);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the EC2 client library is not installed: " + missing, missing);
        }
    }

    /// To be called before root is given up, as `OptionalLibrary.open`.
    public static ClassLoader openEc2() throws IOException {
        return OptionalLibrary.open("ec2", EC2);
    }
}
