# The command-line clients of PostgreSQL and Redis.
FROM scratch
ADD debian.tar /
