"""Opens a Linux-PAM session and executes a command in it, with the same pid. A child process closes the session when
the command exits, as systemd's (sd-pam) does for a unit with PAMName=.

Arguments: service, account, primary group, home directory, and the colon-separated files for joining the control
groups that enforce the limits. Standard input: the command, with a zero byte after each argument. The argument PAM
is replaced with the variables that modules have set, which must not take effect until root is dropped.

Sources: pam_start(3), pam_conv(3), pam_setcred(3), pam_open_session(3), pidfd_open(2); the constants are from
_pam_types.h. Needs only Python 3.6 and its standard library.
"""
import ctypes
import os
import select
import signal
import sys

SUCCESS = 0
NEW_AUTHTOK_REQD = 12
CONV_ERR = 19
ERROR_MSG = 3
TEXT_INFO = 4
ESTABLISH_CRED = 2
DELETE_CRED = 4
PIDFD_OPEN = 434  # the same on every architecture

libc = ctypes.CDLL(None)
libpam = ctypes.CDLL("libpam.so.0")
libc.calloc.restype = ctypes.c_void_p
libpam.pam_strerror.restype = ctypes.c_char_p
libpam.pam_getenvlist.restype = ctypes.POINTER(ctypes.c_char_p)


class Message(ctypes.Structure):
    _fields_ = [("style", ctypes.c_int), ("text", ctypes.c_char_p)]


Converse = ctypes.CFUNCTYPE(
    ctypes.c_int,
    ctypes.c_int,
    ctypes.POINTER(ctypes.POINTER(Message)),
    ctypes.POINTER(ctypes.c_void_p),
    ctypes.c_void_p,
)


class Conversation(ctypes.Structure):
    _fields_ = [("converse", Converse), ("data", ctypes.c_void_p)]


said = []


def converse(count, messages, responses, _):
    """Records the modules' messages. No user is present to answer prompts."""
    for i in range(count):
        message = messages[i].contents
        if message.style not in (ERROR_MSG, TEXT_INFO):
            return CONV_ERR
        if message.style == ERROR_MSG:
            said.append(message.text.decode(errors="replace").strip())
    responses[0] = libc.calloc(count, 16)
    return SUCCESS


conversation = Conversation(Converse(converse), None)


class Session:
    def __init__(self, service, account):
        self.service = service
        self.account = account
        self.handle = ctypes.c_void_p()
        code = libpam.pam_start(
            service.encode(), os.fsencode(account), ctypes.byref(conversation), ctypes.byref(self.handle)
        )
        if code != SUCCESS:
            self.refuse(code)

    def open(self):
        code = libpam.pam_acct_mgmt(self.handle, 0)
        # An expired password is irrelevant to a user who signs in elsewhere.
        if code not in (SUCCESS, NEW_AUTHTOK_REQD):
            self.refuse(code)
        # A service without auth lines inherits those of `other`, which reject this call on many machines.
        libpam.pam_setcred(self.handle, ESTABLISH_CRED)
        code = libpam.pam_open_session(self.handle, 0)
        if code != SUCCESS:
            libpam.pam_setcred(self.handle, DELETE_CRED)
            self.refuse(code)

    def close(self):
        libpam.pam_close_session(self.handle, 0)
        libpam.pam_setcred(self.handle, DELETE_CRED)
        libpam.pam_end(self.handle, SUCCESS)

    def variables(self):
        found = []
        for variable in libpam.pam_getenvlist(self.handle):
            if variable is None:
                return found
            found.append(variable)

    def refuse(self, code):
        why = " ".join(said[-1].split()) if said else libpam.pam_strerror(self.handle, code).decode()
        libpam.pam_end(self.handle, code)
        more = "(/etc/pam.d/%s; see the system log)" % self.service
        sys.exit("PAM refuses to open a session for %s: %s %s" % (self.account, why, more))


def stay():
    """Leaves a process in the scope that has the limits. pam_systemd moves the current process elsewhere, and systemd
    removes an empty scope."""
    waits, goes = os.pipe()
    pid = os.fork()
    if pid == 0:
        os.close(goes)
        os.read(waits, 1)
        os._exit(0)
    return pid, goes


def close_after(session, leader):
    """Runs in a separate process, which signals to the command's group or terminal do not reach."""
    os.setsid()
    for ignored in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(ignored, signal.SIG_IGN)
    libc.prctl(15, b"carrel-pam")  # PR_SET_NAME
    os.dup2(1, 2)  # The launcher waits until every process has closed standard error.
    select.select([leader], [], [])
    session.close()


def main(service, account, group, home, limits):
    command = sys.stdin.buffer.read().split(b"\0")[:-1]
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    leader = libc.syscall(PIDFD_OPEN, os.getpid(), 0)
    if leader < 0:
        sys.exit("PAM sessions require Linux 5.3 or later; remove sessions.pam-service from the settings")
    os.initgroups(account, int(group))  # before pam_setcred, which may add groups
    session = Session(service, account)
    stays, goes = stay()
    session.open()
    if not os.path.isdir(home):
        session.close()
        fix = "create it, or add pam_mkhomedir.so to /etc/pam.d/%s" % service
        sys.exit("the home directory %s of %s does not exist; %s" % (home, account, fix))
    if os.fork() == 0:
        os.close(goes)
        close_after(session, leader)
        os._exit(0)
    for group in filter(None, limits.split(":")):
        try:
            with open(group, "w") as joined:
                joined.write(str(os.getpid()))
        except OSError:
            pass  # The process continues without limits.
    os.close(goes)
    os.waitpid(stays, 0)
    at = command.index(b"PAM")
    command[at : at + 1] = session.variables()
    for ignored in (signal.SIGPIPE, signal.SIGXFSZ):  # The command would inherit that Python ignores these.
        signal.signal(ignored, signal.SIG_DFL)
    os.execvp(command[0], command)


main(*sys.argv[1:])
