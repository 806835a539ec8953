"""Measures what idle programs cost, for bench/idle. A program is a process with all of its descendants.

  weigh.py work SECONDS PID...   prints % of a core and wake-ups a second, for each program and each thread name
  weigh.py memory PID            prints the anonymous memory in MB, including what is in swap
"""
import collections
import contextlib
import ctypes
import os
import pathlib
import re
import sys
import time

PROC = pathlib.Path("/proc")
LIBC = ctypes.CDLL(None)
TICK_NANOS = 10**9 // os.sysconf("SC_CLK_TCK")
SAMPLE_SECONDS = 1
# Any process or thread can exit while it is being read.
UNLESS_EXITED = contextlib.suppress(FileNotFoundError, ProcessLookupError)


def threads(pid: int) -> list[pathlib.Path]:
    with UNLESS_EXITED:
        return list((PROC / str(pid) / "task").iterdir())
    return []


def family(pid: int) -> list[int]:
    found = [pid]
    for thread in threads(pid):
        with UNLESS_EXITED:
            for child in (thread / "children").read_text().split():
                found += family(int(child))
    return found


def cpu_nanos(pid: int) -> int:
    """Returns the scheduler's exact count, including the threads that have ended."""
    clock = ctypes.c_int()
    if LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) == 0:
        with contextlib.suppress(OSError):
            return time.clock_gettime_ns(clock.value)
    raise ProcessLookupError(pid)


def reaped_nanos(pid: int) -> int:
    """Returns the CPU time of the children that have exited: cutime and cstime in proc_pid_stat(5)."""
    fields = (PROC / str(pid) / "stat").read_text().rpartition(")")[2].split()
    return (int(fields[13]) + int(fields[14])) * TICK_NANOS


class Meter:
    """Counts a program's work from now on. Processes and threads that exit keep their last sample."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.processes: dict[int, int] = {}
        self.threads: dict[pathlib.Path, tuple[str, int, int]] = {}
        self.with_reaped = 0
        self.sample()
        self.first_sampled = sum(self.processes.values())
        self.first_with_reaped = self.with_reaped
        self.first_threads = dict(self.threads)

    def sample(self) -> None:
        if not (PROC / str(self.pid) / "exe").exists():
            sys.exit(f"weigh: the process {self.pid} has exited")
        self.with_reaped = 0
        for pid in family(self.pid):
            with UNLESS_EXITED:
                self.processes[pid] = cpu_nanos(pid)
                self.with_reaped += self.processes[pid] + reaped_nanos(pid)
            for thread in threads(pid):
                with UNLESS_EXITED:
                    nanos, _, times = map(int, (thread / "schedstat").read_text().split())
                    self.threads[thread] = (re.sub(r"[-#\d]+$", "", (thread / "comm").read_text().strip()), nanos, times)

    def report(self, seconds: float) -> None:
        # The samples miss a process's last moments. The count of its parent has them, but is rounded down to ticks.
        cpu = max(sum(self.processes.values()) - self.first_sampled, self.with_reaped - self.first_with_reaped)
        nanos: collections.Counter[str] = collections.Counter()
        times: collections.Counter[str] = collections.Counter()
        for thread, (name, nanos_now, times_now) in self.threads.items():
            _, nanos_then, times_then = self.first_threads.get(thread, (name, 0, 0))
            nanos[name] += nanos_now - nanos_then
            times[name] += times_now - times_then
        print(f"all {self.pid} {cpu / 1e7 / seconds:.4f} {times.total() / seconds:.2f}")
        for name, spent in (+nanos).most_common():
            print(f"thread {self.pid} {spent / 1e7 / seconds:.4f} {times[name] / seconds:.2f} {name}")


def work(seconds: float, pids: list[int]) -> None:
    meters = [Meter(pid) for pid in pids]
    start = time.monotonic()
    while (elapsed := time.monotonic() - start) < seconds:
        time.sleep(min(SAMPLE_SECONDS, seconds - elapsed))
        for meter in meters:
            meter.sample()
    for meter in meters:
        meter.report(elapsed)


def memory(pids: list[int]) -> None:
    text = ""
    for pid in pids:
        with UNLESS_EXITED:
            text += (PROC / str(pid) / "smaps_rollup").read_text()
    kib = sum(map(int, re.findall(r"^(?:Anonymous|Swap): +(\d+) kB", text, re.M)))
    print(f"{kib / 1024:.1f}")


match sys.argv[1:]:
    case ["work", seconds, *pids]:
        work(float(seconds), [int(pid) for pid in pids])
    case ["memory", pid]:
        memory(family(int(pid)))
    case _:
        sys.exit(__doc__)
