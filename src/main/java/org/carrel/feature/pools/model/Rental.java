package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// What an engine is to launch for a pool. An empty text leaves the choice to the engine.
/// @param pool      its name, as in `SlotToken`
/// @param purpose   written on each machine as its tag `Purpose`
/// @param region    such as `eu-west-1`; empty: as the program's surroundings say
/// @param image     such as `ami-0abc`
/// @param type      such as `t3.large`
/// @param key       name of the key pair for ssh
/// @param groups    security groups, by id
/// @param profile   name of the instance profile: what programs on the machine may do at the engine
/// @param subnet    by id
/// @param userData  a text for the machine's first boot; `{pool}`, `{slot}`, `{generation}`, `{token}`,
///                  `{key}`, `{web}` and `{agent}` are filled in
/// @param orderKey  for `{key}`: what the agent inside knows orders of managers by; public
/// @param tags      more of them
/// @param isSpot    cheaper, and taken back by the engine at two minutes' notice
/// @param web       port of the web server
/// @param agent     port of the agent inside; empty: there is none
/// @param inherits  machines that the older pool service launched stay their users'
/// @param endpoint  URL of another engine that speaks the same words
public record Rental(
        String pool,
        String purpose,
        String region,
        String image,
        String type,
        String key,
        List<String> groups,
        String profile,
        String subnet,
        String userData,
        String orderKey,
        Map<String, String> tags,
        boolean isSpot,
        int web,
        Optional<Integer> agent,
        boolean inherits,
        Optional<String> endpoint) {
    public Rental {
        groups = List.copyOf(groups);
        tags = Map.copyOf(tags);
        require(!image.isEmpty() && !type.isEmpty(), "a machine requires an image and an instance type");
    }

    /// The same with another key.
    public Rental with(String key) {
        return new Rental(
                pool, purpose, region, image, type, this.key, groups, profile, subnet, userData, key, tags, isSpot, web,
                agent, inherits, endpoint);
    }

    /// What the machine is told at its first boot. A function of its token and its user alone, because an
    /// engine refuses the same token with anything else; and without secrets, because any program on the
    /// machine can read it.
    public String userData(SlotToken token, Optional<UserId> bound) {
        String told = userData.replace("{pool}", pool)
                .replace("{slot}", Integer.toString(token.slot()))
                .replace("{generation}", token.generation().toString())
                .replace("{token}", token.text())
                .replace("{key}", orderKey)
                .replace("{web}", Integer.toString(web))
                .replace("{agent}", agent.map(String::valueOf).orElse(""));
        if (bound.isEmpty()) return told;
        // so that the same token can't be meant for another user: a comment to shells and to cloud-init
        return (told.isEmpty() ? "#!/bin/sh\n" : told.stripTrailing() + "\n") + "# for " + bound.get() + "\n";
    }
}
