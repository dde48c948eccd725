"""vanishing-relay.py PORT TARGET: relays one connection on loopback. After SIGTERM it drops it without telling the target."""

import select
import signal
import socket
import struct
import sys
import threading

TCP_MD5SIG = 14
HOST = "127.0.0.1"

stopped = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopped.set())
listener = socket.create_server((HOST, int(sys.argv[1])))
print("listening", flush=True)
front, _ = listener.accept()
back = socket.create_connection((HOST, int(sys.argv[2])))

# It ends after a quiet second, so that the target has nothing to send again.
while (readable := select.select([front, back], [], [], 1)[0]) or not stopped.is_set():
    for source in readable:
        data = source.recv(65536)
        if not data:
            sys.exit("the connection was closed too early")
        (back if source is front else front).sendall(data)

# The target's kernel discards a reset with a signature that it does not expect (RFC 2385). This needs no privileges.
address = struct.pack("HH4s", socket.AF_INET, 0, socket.inet_aton(HOST))
back.setsockopt(socket.IPPROTO_TCP, TCP_MD5SIG, struct.pack("128sBBHi80s", address, 0, 0, 1, 0, b"k"))
back.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
back.close()
