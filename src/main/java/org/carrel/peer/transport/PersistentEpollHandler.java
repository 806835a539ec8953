package org.carrel.peer.transport;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoOps;

/// Wraps Netty's epoll handler to work around a bug in Netty 4.2.18 (netty/netty#16689).
///
/// Netty deregisters a socket that waits for no events, and cannot register it again. This affects a socket whose input
/// has ended: when it resumes reading or waits to write, it fails and loses pending data.
///
/// This wrapper keeps such a socket registered. It uses edge-triggered mode, so that a hang-up wakes the event loop
/// only once. See epoll_ctl(2).
public final class PersistentEpollHandler implements IoHandler {
    private final IoHandler epoll;

    private PersistentEpollHandler(IoHandler epoll) {
        this.epoll = epoll;
    }

    public static IoHandlerFactory of(IoHandlerFactory epoll) {
        return executor -> new PersistentEpollHandler(epoll.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new PersistentRegistration(epoll.register(handle));
    }

    private static final class PersistentRegistration implements IoRegistration {
        private final IoRegistration registration;
        private boolean added;

        PersistentRegistration(IoRegistration registration) {
            this.registration = registration;
        }

        @Override
        public long submit(IoOps ops) {
            boolean none = EpollIoOps.NONE.equals(ops);
            added |= !none;
            return registration.submit(none && added ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        public <T> T attachment() {
            return registration.attachment();
        }

        @Override
        public boolean isValid() {
            return registration.isValid();
        }

        @Override
        public boolean cancel() {
            return registration.cancel();
        }
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return epoll.isCompatible(type);
    }
}
