"""Offers a safe start if a kernel does not start, as part of the configuration (JupyterDriver, docs/adr/0148)."""

import contextlib
import glob
import os
from typing import Any

KERNEL_HANGS_AFTER_SECONDS = 30
KERNEL_CHECK_SECONDS = 2


def write_safe_start_offer(offer: str) -> None:
    """Names the startup file that changed last, as safe.sh does."""
    home = os.path.expanduser("~")
    patterns = os.environ.get("CARREL_STARTUP_FILES", "").split()
    files = [file for pattern in patterns for file in glob.glob(f"{glob.escape(home)}/{pattern}")]
    with contextlib.suppress(OSError), open(offer, "w") as report:
        # Carrel reads the file through its group, whatever the user's umask is.
        os.chmod(offer, 0o660)
        report.write("~" + max(files, key=os.path.getmtime)[len(home) :] if files else "")


def offer_safe_start_for_failing_kernels() -> None:
    """A kernel's manager starts its restarter after every launch. The offer ends when any kernel responds."""
    from jupyter_client.ioloop import restarter
    from tornado.ioloop import IOLoop

    if "CARREL_SAFE_REPORT" not in os.environ:
        return
    offer = os.environ["CARREL_SAFE_REPORT"] + "-offer"
    watcher: Any = restarter.IOLoopKernelRestarter
    start = watcher.start

    def check(manager: Any, seconds: int) -> None:
        if not manager.has_kernel:
            return
        if getattr(manager, "execution_state", "starting") != "starting":
            with contextlib.suppress(OSError):
                os.remove(offer)
            return
        if seconds == KERNEL_HANGS_AFTER_SECONDS:
            write_safe_start_offer(offer)
        IOLoop.current().call_later(KERNEL_CHECK_SECONDS, check, manager, seconds + KERNEL_CHECK_SECONDS)

    def start_and_watch(self: Any) -> None:
        if not vars(self).get("is_watched"):
            self.is_watched = True
            self.add_callback(lambda: write_safe_start_offer(offer), "dead")
            IOLoop.current().call_later(KERNEL_CHECK_SECONDS, check, self.kernel_manager, KERNEL_CHECK_SECONDS)
        start(self)

    watcher.start = start_and_watch
