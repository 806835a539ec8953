"""Runs a line in each of Jupyter's kernels, and prints the result as one line (SoftwareCheck)."""

import importlib.util
import os
import subprocess
import sys
from typing import cast

from jupyter_client.blocking.client import BlockingKernelClient
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import KernelManager

TIMEOUT_SECONDS = 120
# A kernel that somebody else has added must not stop the setup.
REQUIRED = ("python3", "ir")
LINES = {"python": "1 + 1", "r": "1 + 1", "julia": "1 + 1"}
COURSE_PACKAGES = ("ipywidgets", "jupyter_server_proxy", "matplotlib", "nbgitpuller", "numpy", "pandas", "scipy")


def run_line(name: str, line: str, socket: str) -> None:
    manager = KernelManager(kernel_name=name, transport="ipc", ip=os.path.abspath(socket))
    with open(socket + ".log", "wb") as log:
        manager.start_kernel(stdout=log, stderr=subprocess.STDOUT)
    client = cast(BlockingKernelClient, manager.client())
    try:
        client.start_channels()
        client.wait_for_ready(timeout=TIMEOUT_SECONDS)
        reply = client.execute(line, reply=True, timeout=TIMEOUT_SECONDS)["content"]
        if reply["status"] != "ok":
            raise RuntimeError(reply.get("evalue", reply["status"]))
    except RuntimeError as failure:
        with open(socket + ".log", errors="replace") as output:
            raise RuntimeError(f"{failure}: {' '.join(output.read().split())[-200:]}") from failure
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


def main() -> int:
    results: list[str] = []
    status = 0
    for number, (name, kernel) in enumerate(sorted(KernelSpecManager().get_all_specs().items())):
        try:
            run_line(name, LINES.get(kernel["spec"]["language"].lower(), ""), str(number))
            results.append(f"the kernel {name} works")
        except Exception as failure:
            results.insert(0, f"the kernel {name} does not work ({failure})")
            status |= name in REQUIRED
    missing = " ".join(name for name in COURSE_PACKAGES if not importlib.util.find_spec(name))
    if results and missing:
        results.append(f"to add the packages that courses often use, run: {sys.executable} -m pip install {missing}")
    print("; ".join(results) or "Jupyter has no kernel")
    return status if results else 1


if __name__ == "__main__":
    sys.exit(main())
