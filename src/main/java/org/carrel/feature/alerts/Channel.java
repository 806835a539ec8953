package org.carrel.feature.alerts;

import java.io.IOException;

/// A way of delivering notifications. Sending may block for some seconds.
interface Channel {
    void send(Notification notification) throws IOException, InterruptedException;
}
