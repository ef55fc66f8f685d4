# Debian's Tor, for docker-compose.tor.yml.
FROM debian:trixie-slim
# Tor refuses a folder that another user owns or can enter. A named volume mounted on one takes over its owner and mode.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends tor \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 1654 -g 1654 -m 700 /data /sockets
COPY torrc healthcheck.pl /etc/tor/
# The nodes' user, so that the sockets and the cookie need be open to no other.
USER 1654:1654
ENTRYPOINT ["tor", "-f", "/etc/tor/torrc"]
