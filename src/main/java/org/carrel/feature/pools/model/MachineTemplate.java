package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;

/// The parameters with which the cloud provider launches a pool's machines. An empty string selects the provider's
/// default.
/// @param pool the pool's name, in the format that `SlotToken` requires
/// @param purpose the value of each machine's `Purpose` tag
/// @param userData the template for the first boot's user data, with the placeholders `{pool}`, `{slot}`,
///     `{generation}`, `{token}`, `{key}`, `{web}` and `{agent}`
/// @param orderKey the value for `{key}`: the public key with which the agent verifies managers' commands
/// @param tags additional tags
/// @param inherits whether users keep the machines that the legacy pool service launched
public record MachineTemplate(
        String pool,
        String purpose,
        Provider provider,
        Instance instance,
        Access access,
        String userData,
        String orderKey,
        Map<String, String> tags,
        Ports ports,
        boolean inherits) {
    /// @param region the region, such as `eu-west-1`, or empty to take it from the environment
    /// @param endpoint the URL of another provider with a compatible API
    public record Provider(String region, Optional<String> endpoint) {}

    /// @param image the image ID, such as `ami-0abc`
    /// @param type the instance type, such as `t3.large`
    /// @param isSpot whether to launch spot instances, which are cheaper but can be reclaimed with two minutes'
    ///     notice
    public record Instance(String image, String type, boolean isSpot) {
        public Instance {
            require(!image.isEmpty() && !type.isEmpty(), "a machine requires an image and an instance type");
        }
    }

    /// @param key the name of the SSH key pair
    /// @param groups the IDs of the security groups
    /// @param profile the name of the instance profile, which defines the machine's permissions at the provider
    /// @param subnet the subnet ID
    public record Access(String key, List<String> groups, String profile, String subnet) {
        public static final Access DEFAULT = new Access("", List.of(), "", "");

        public Access {
            groups = List.copyOf(groups);
        }
    }

    /// @param web the port of the web server
    /// @param agent the port of the agent, or empty if the machines have no agent
    public record Ports(int web, Optional<Integer> agent) {}

    public MachineTemplate {
        tags = Map.copyOf(tags);
    }

    public MachineTemplate withOrderKey(String key) {
        return new MachineTemplate(pool, purpose, provider, instance, access, userData, key, tags, ports, inherits);
    }

    /// Returns the user data script for a machine's first boot.
    ///
    /// The same token and user always give the same script, because the cloud provider rejects a repeated launch
    /// with different parameters. The script contains no secrets, because any program on the machine can read it.
    public String userData(SlotToken token, Optional<UserId> bound) {
        String script = userData.replace("{pool}", pool)
                .replace("{slot}", Integer.toString(token.slot()))
                .replace("{generation}", token.generation().toString())
                .replace("{token}", token.text())
                .replace("{key}", orderKey)
                .replace("{web}", Integer.toString(ports.web()))
                .replace("{agent}", ports.agent().map(String::valueOf).orElse(""));
        if (bound.isEmpty()) return script;
        // Include the user, so that the token cannot be reused for another user. Shells and cloud-init treat the line
        // as a comment.
        return (script.isEmpty() ? "#!/bin/sh\n" : script.stripTrailing() + "\n") + "# for " + bound.get() + "\n";
    }
}
