"""What programs cost while they are left alone; for bench/idle.

  weigh.py work SECONDS PID...   for each: % of a core, wake-ups a second; then the same for each name of a thread
  weigh.py memory PID            MB resident; with shared pages shared out (PSS); and those that no file backs

A program is a process with all below it.
"""
import collections
import contextlib
import ctypes
import pathlib
import re
import sys
import time

PROC = pathlib.Path("/proc")


def threads(pid):
    return list((PROC / str(pid) / "task").iterdir())


def family(pid):
    found = [pid]
    for thread in threads(pid):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for child in (thread / "children").read_text().split():
                found += family(int(child))
    return found


def cpu_nanos(pid):
    """The scheduler's own count, as in schedstat, but with the threads that have ended."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        sys.exit(f"weigh: the process {pid} has ended; see its log")
    return time.clock_gettime_ns(clock.value)


def turns(pids):
    """By thread: its name, its nanoseconds on a core, and how often it got one."""
    found = {}
    for thread in (thread for pid in pids for thread in threads(pid)):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            nanos, _, times = map(int, (thread / "schedstat").read_text().split())
            found[thread] = (re.sub(r"[-#\d]+$", "", (thread / "comm").read_text().strip()), nanos, times)
    return found


def work(seconds, programs):
    before = [(sum(map(cpu_nanos, pids)), turns(pids)) for pids in programs]
    time.sleep(seconds)
    after = [(sum(map(cpu_nanos, pids)), turns(pids)) for pids in programs]
    for pids, (cpu_then, then), (cpu_now, now) in zip(programs, before, after):
        nanos, times = collections.Counter(), collections.Counter()
        for thread, (name, nanos_now, times_now) in now.items():
            _, nanos_then, times_then = then.get(thread, (name, 0, 0))
            nanos[name] += nanos_now - nanos_then
            times[name] += times_now - times_then
        print(f"all {pids[0]} {(cpu_now - cpu_then) / 1e7 / seconds:.4f} {times.total() / seconds:.2f}")
        for name, spent in (+nanos).most_common():
            print(f"thread {pids[0]} {spent / 1e7 / seconds:.4f} {times[name] / seconds:.2f} {name}")


def memory(pids):
    text = "".join((PROC / str(pid) / "smaps_rollup").read_text() for pid in pids)
    kib = (sum(map(int, re.findall(rf"^{what}: +(\d+) kB", text, re.M))) for what in ("Rss", "Pss", "Anonymous"))
    print(*(round(each / 1024) for each in kib))


match sys.argv[1:]:
    case ["work", seconds, *pids]:
        work(float(seconds), [family(int(pid)) for pid in pids])
    case ["memory", pid]:
        memory(family(int(pid)))
    case _:
        sys.exit(__doc__)
