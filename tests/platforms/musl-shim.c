/* Debian has musl, but its C++ library, OpenSSL and our bundled Lua are built for glibc. These are the symbols that they miss in musl. For tests only. */
#define _GNU_SOURCE
#include <link.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef FOR_LUA

/* Only the stand-in for the system's Lua is linked to these. If the process had them, the node would take it for glibc. */
void __longjmp_chk(jmp_buf target, int value) { longjmp(target, value); }

int __snprintf_chk(char *text, size_t length, int flag, size_t capacity, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int written = vsnprintf(text, length, format, arguments);
    va_end(arguments);
    return written;
}

#else

char __libc_single_threaded, __cpu_model[32];
int __cpu_indicator_init(void) { return 0; }
long __fdelt_chk(long descriptor) { return descriptor / 64; }
void *__memcpy_chk(void *target, void *source, size_t length) { return memcpy(target, source, length); }
void *__memset_chk(void *target, int value, size_t length) { return memset(target, value, length); }
char *__strcat_chk(char *target, char *source) { return strcat(target, source); }

#define NEVER_CALLED(name) void name(void) { fputs(#name " is missing in musl-shim.c\n", stderr); abort(); }
NEVER_CALLED(__fprintf_chk) NEVER_CALLED(__syslog_chk) NEVER_CALLED(__vfprintf_chk) NEVER_CALLED(__sprintf_chk) NEVER_CALLED(__strftime_l)
NEVER_CALLED(getcontext) NEVER_CALLED(makecontext) NEVER_CALLED(setcontext) NEVER_CALLED(arc4random)

struct destructor { void (*run)(void *); void *object; struct destructor *next; };

static pthread_key_t destructors;

static void run_destructors(void *first)
{
    for (struct destructor *current = first, *next; current; current = next) {
        next = current->next;
        current->run(current->object);
        free(current);
    }
}

__attribute__((constructor)) static void create_destructors_key(void) { pthread_key_create(&destructors, run_destructors); }

/* Runs a destructor when the calling thread ends. .NET learns of the end in this way; otherwise it would go on reading the thread's freed memory. */
int __cxa_thread_atexit_impl(void (*run)(void *), void *object, void *library)
{
    struct destructor *added = malloc(sizeof *added);
    if (!added) {
        return -1;
    }
    *added = (struct destructor) { run, object, pthread_getspecific(destructors) };
    return pthread_setspecific(destructors, added);
}

struct search { size_t address, frames; };

static int contains_address(struct dl_phdr_info *object, size_t size, void *data)
{
    struct search *search = data;
    int is_found = 0;
    search->frames = 0;
    for (const ElfW(Phdr) *segment = object->dlpi_phdr; segment < object->dlpi_phdr + object->dlpi_phnum; segment++) {
        size_t start = object->dlpi_addr + segment->p_vaddr;
        is_found |= segment->p_type == PT_LOAD && search->address - start < segment->p_memsz;
        search->frames = segment->p_type == PT_GNU_EH_FRAME ? start : search->frames;
    }
    return is_found;
}

/* libgcc calls this to unwind an exception, and reads only the fifth word of the result: the object's unwind table. */
int _dl_find_object(size_t address, size_t *result)
{
    struct search search = { address };
    if (!dl_iterate_phdr(contains_address, &search)) {
        return -1;
    }
    result[4] = search.frames;
    return 0;
}

#endif
