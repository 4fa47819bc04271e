FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN mkdir -p /var/lib/radicale && chown -R radicale: /var/lib/radicale && rm /etc/radicale/config
USER radicale
VOLUME /var/lib/radicale
EXPOSE 5232
ENTRYPOINT ["radicale"]
CMD ["--hosts", "0.0.0.0:5232"]
