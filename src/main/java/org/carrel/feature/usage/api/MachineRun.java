package org.carrel.feature.usage.api;

import java.time.Instant;
import org.carrel.domain.machine.SlotToken;

/// A period during which a pool's machine was running.
/// @param from when the machine was started, by the provider's clock
/// @param until when the machine stopped or was terminated
public record MachineRun(SlotToken token, Instant from, Instant until) {}
