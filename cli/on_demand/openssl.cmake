# lockd_load_openssl_on_demand(PROGRAM) makes a program load the system's OpenSSL at its first call of it. Loading takes
# half of lockctl's start, and most commands need no TLS.
#
# Each function of OpenSSL gets a stub in a section of its own, and the linker keeps those that are called. A stub jumps
# through a slot, which openssl.cpp fills at the first call. Other architectures link OpenSSL as usual.
function(lockd_load_openssl_on_demand program)
  if(LOCKD_STATIC OR LOCKD_SANITIZE OR LOCKD_MERGED OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64"
     OR NOT OPENSSL_SSL_LIBRARY MATCHES "^/usr/lib.*\\.so$")
    return()
  endif()
  execute_process(COMMAND ${CMAKE_NM} --dynamic --defined-only ${OPENSSL_SSL_LIBRARY} ${OPENSSL_CRYPTO_LIBRARY}
    OUTPUT_VARIABLE symbols COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCHALL " T [A-Za-z0-9_]+" functions "${symbols}")
  list(REMOVE_DUPLICATES functions)
  list(TRANSFORM functions REPLACE " T (.*)" "\"stub \\1\\\\n\"")
  list(JOIN functions "\n" stubs)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/cli/on_demand/openssl_stubs.inc CONTENT "@stubs@\n" @ONLY)
  set(source ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/openssl.cpp)
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES ${PROJECT_BINARY_DIR})
  target_sources(${program} PRIVATE ${source})
  # With lazy binding, each forked process would bind libc's functions again.
  target_link_options(${program} PRIVATE LINKER:--gc-sections,--as-needed,-z,now)
endfunction()
