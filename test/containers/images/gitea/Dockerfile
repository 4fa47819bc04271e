FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN rm -r /usr/share/doc /etc/ssh/ssh_host_* && useradd --uid 1000 --home-dir /data/git --password '*' git && mkdir -p /run/sshd
COPY --chmod=755 gitea entrypoint /usr/local/bin/
ENV GITEA_CUSTOM=/data/gitea GITEA_WORK_DIR=/data/gitea
VOLUME /data
EXPOSE 22 3000
ENTRYPOINT ["entrypoint"]
CMD ["gitea", "web"]
