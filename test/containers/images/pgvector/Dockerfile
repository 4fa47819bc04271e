FROM scratch
ADD debian.tar /
ENV PATH=/opt/conda/bin:/usr/local/bin:/usr/sbin:/usr/bin
RUN echo postgres:x:999:998::/var/lib/postgresql:/bin/bash >> /etc/passwd && echo postgres:x:998: >> /etc/group \
  && localedef -i en_US -f UTF-8 en_US.UTF-8
COPY conda /opt/conda
COPY --chmod=755 entrypoint /usr/local/bin/
ENV LANG=en_US.utf8 PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
EXPOSE 5432
STOPSIGNAL SIGINT
ENTRYPOINT ["entrypoint"]
CMD ["postgres"]
