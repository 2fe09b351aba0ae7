#define _GNU_SOURCE
#include "digest.h"

#include <fcntl.h>
#include <unistd.h>

#include "task.h"

unsigned add_to_digest(unsigned digest, const char *bytes, size_t length) {
  while (length-- > 0) digest = (digest ^ (unsigned char)*bytes++) * 16777619;
  return digest;
}

unsigned add_file(unsigned digest, const char *path) {
  char bytes[TEXT];
  int file = open(path, O_RDONLY | O_CLOEXEC);
  for (ssize_t length; (length = read(file, bytes, sizeof bytes)) > 0;) digest = add_to_digest(digest, bytes, length);
  close(file);
  return digest;
}
