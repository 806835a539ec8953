package org.carrel.web.api;

import java.time.Instant;
import java.util.List;

/// @param token to be sent as `Authorization: Bearer …`; shown this once; empty where a program made it
public record TokenAnswer(String token, Instant expires, List<String> scopes) {}
