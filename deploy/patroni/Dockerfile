# Debian's PostgreSQL, Patroni and etcd, for compose.yml. A container runs either Patroni or etcd.
FROM debian:trixie-slim
RUN apt-get update \
 && apt-get install --yes --no-install-recommends postgresql-common \
 && echo 'create_main_cluster = false' >> /etc/postgresql-common/createcluster.conf \
 && apt-get install --yes --no-install-recommends postgresql-17 patroni python3-etcd etcd-server etcd-client \
 && rm -rf /var/lib/apt/lists/*
# A named volume mounted here takes over this owner.
RUN install --directory --owner postgres --group postgres --mode 700 /data
COPY --chown=postgres patroni.yml /etc/patroni/
ENV PATH=/usr/lib/postgresql/17/bin:/usr/bin:/usr/sbin LANG=C.UTF-8 PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml
USER postgres
CMD ["patroni", "/etc/patroni/patroni.yml"]
