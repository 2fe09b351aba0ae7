/* A short digest (FNV-1a), which shows that a reply or a file has changed. */
#pragma once

#include <stddef.h>

#define EMPTY_DIGEST 2166136261u
/* The size of a digest as text, with a line break and the final zero. */
enum { DIGEST_TEXT = 10 };

unsigned add_to_digest(unsigned digest, const char *bytes, size_t length);

/* A missing file counts as an empty one. */
unsigned add_file(unsigned digest, const char *path);
