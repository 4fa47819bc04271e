FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN mkdir -p /var/lib/powerdns /run/pdns \
  && sqlite3 /var/lib/powerdns/pdns.sqlite3 < /usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql \
  && chown -R pdns: /var/lib/powerdns /run/pdns
COPY --chmod=755 entrypoint /usr/local/bin/
USER pdns
EXPOSE 53 53/udp 8081
ENTRYPOINT ["entrypoint"]
