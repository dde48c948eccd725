"""Sends the requests of the arguments METHOD URL BODY..., and prints each status and answer.

Every name leads to loopback.
"""
import socket
import sys
import urllib.error
import urllib.request

lookup = socket.getaddrinfo
socket.getaddrinfo = lambda _name, *rest: lookup("127.0.0.1", *rest)
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

for method, url, body in zip(sys.argv[1::3], sys.argv[2::3], sys.argv[3::3], strict=True):
    try:
        answer = opener.open(urllib.request.Request(url, body.encode() or None, method=method))
    except urllib.error.HTTPError as refusal:
        answer = refusal
    with answer:
        print(answer.status, answer.read().decode().strip())
