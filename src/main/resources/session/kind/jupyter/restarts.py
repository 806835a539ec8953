"""Part of each session's Jupyter configuration (JupyterDriver). It corrects the state of restarted kernels."""

from typing import Any


def mark_restarted_kernels_idle() -> None:
    """Jupyter reports a kernel that ended while it was busy as busy until the new kernel runs code.

    Carrel would never find such a session idle. A kernel's manager starts its restarter after every launch.
    """
    from jupyter_client.ioloop import restarter

    watcher: Any = restarter.IOLoopKernelRestarter
    start = watcher.start

    def start_after_launch(self: Any) -> None:
        if getattr(self.kernel_manager, "execution_state", None) == "busy":
            self.kernel_manager.execution_state = "idle"
        start(self)

    watcher.start = start_after_launch
