"""Returns the packets of a new tun device to the kernel, with delay, loss and a rate limit.

Usage: linkShaper.py DEVICE DELAY_MS LOSS MEGABITS_PER_SECOND. It ends when its standard input does.
It is written in Python because Node has no ioctl.
"""
import collections
import fcntl
import os
import random
import select
import struct
import sys
import time

# From linux/if_tun.h.
TUNSETIFF = 0x400454CA
TUNSETOFFLOAD = 0x400454D0
IFF_TUN = 0x1
IFF_NO_PI = 0x1000
IFF_VNET_HDR = 0x4000
TUN_F_CSUM = 0x1
TUN_F_TSO4 = 0x2
TUN_F_TSO6 = 0x4

PACKET_BYTES_MAX = 66_000
# A packet that would wait longer for the link is dropped, as by a router with a full buffer.
QUEUE_SECONDS_MAX = 0.1


def open_device(name, is_batched):
    device = os.open('/dev/net/tun', os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH22x', name.encode(), IFF_TUN | IFF_NO_PI | IFF_VNET_HDR))

    if is_batched:
        fcntl.ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6)

    return device


def shape(device, delay_seconds, loss, bytes_per_second):
    in_flight = collections.deque()
    idle_at = 0

    while True:
        timeout = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
        readable = select.select([device, sys.stdin], [], [], timeout)[0]
        if sys.stdin in readable:
            return

        now = time.monotonic()
        if device in readable:
            packet = os.read(device, PACKET_BYTES_MAX)
            if random.random() >= loss and idle_at - now < QUEUE_SECONDS_MAX:
                idle_at = max(idle_at, now) + len(packet) / bytes_per_second
                in_flight.append((idle_at + delay_seconds, packet))

        while in_flight and in_flight[0][0] <= now:
            os.write(device, in_flight.popleft()[1])


def main(name, delay_ms, loss, megabits_per_second):
    # Batches of up to 64 KB save CPU time, but loss applies to single packets.
    device = open_device(name, is_batched=float(loss) == 0)
    print('ready', flush=True)

    shape(device, float(delay_ms) / 1_000, float(loss), float(megabits_per_second) * 125_000)


main(*sys.argv[1:])
