# Makes a Python thread write its stack when the tracer signals it after a file operation (native/python.h).
# faulthandler needs neither the GIL nor the main thread, so this also works within C extensions.
import os
import sys

# Nothing is open under this number. The tracer reads the text from the call.
STACK_FD = 1000000


def register():
    # Not `signal`, for which the program may have a module of its own.
    import _signal
    import faulthandler

    faulthandler.register(_signal.SIGURG, file=STACK_FD, all_threads=False)


def import_hidden_module():
    """This module comes first on the path, and so hides that of the user or the system."""
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != here]
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = this


try:
    register()
except Exception:
    # Another version or implementation of Python runs as usual.
    pass
import_hidden_module()
