// The x86-64 stubs of openssl.cmake, and the function that loads OpenSSL for them.
#include <atomic>
#include <cstdio>
#include <dlfcn.h>
#include <openssl/opensslv.h>
#include <string>
#include <unistd.h>

#include "cli/common/exit_code.hpp"

// libssl depends on libcrypto, so its handle finds the functions of both.
extern "C" [[gnu::used, gnu::visibility("hidden")]] void* lockd_find_openssl(const char* name,
                                                                             std::atomic<void*>* slot) {
  static void* const library =
      ::dlopen(("libssl.so." + std::to_string(OPENSSL_SHLIB_VERSION)).c_str(), RTLD_NOW | RTLD_LOCAL);
  void* const function = library != nullptr ? ::dlsym(library, name) : nullptr;
  if (function == nullptr) {
    const char* const why = ::dlerror();
    (void)std::fprintf(stderr, "lockctl: cannot load OpenSSL: %s; install the package libssl%d\n",
                       why != nullptr ? why : name, OPENSSL_SHLIB_VERSION);
    ::_exit(cli::kFailed);
  }
  *slot = function;
  return function;
}

// The first call saves the registers of integer arguments, and %rax for variadic functions. Of OpenSSL's
// functions only RAND_add and the like take floating-point arguments, and lockctl calls none of them.
asm(R"(
  .pushsection .text.lockd_first_openssl_call, "ax"
lockd_first_openssl_call:
  .irp register, rdi, rsi, rdx, rcx, r8, r9, rax
  push %\register
  .endr
  mov %r10, %rdi
  mov %r11, %rsi
  call lockd_find_openssl
  mov %rax, %r11
  .irp register, rax, r9, r8, rcx, rdx, rsi, rdi
  pop %\register
  .endr
  jmp *%r11
  .popsection

  .macro stub name
  .pushsection .bss.slot.\name, "aw", @nobits
  .balign 8
.Lslot_\name: .zero 8
  .popsection
  .pushsection .text.stub.\name, "ax"
  .globl \name
  .hidden \name
  .type \name, @function
\name:
  endbr64
  lea .Lslot_\name(%rip), %r11
  lea .Lname_\name(%rip), %r10
  cmpq $0, (%r11)
  je lockd_first_openssl_call
  jmp *(%r11)
.Lname_\name: .asciz "\name"
  .popsection
  .endm
)"
#include "cli/on_demand/openssl_stubs.inc"
);
