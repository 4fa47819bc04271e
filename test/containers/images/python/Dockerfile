FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN rm -r /usr/share/doc && ln -s /usr/bin/python3 /usr/local/bin/python
CMD ["python3"]
