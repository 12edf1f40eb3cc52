# The client for C++ programs, lockd::client, with its one header: of this tree, where another project has it among its
# own, or installed.
include(CMakePackageConfigHelpers)

# sources(FOLDER NAME...): what a client needs of a folder. These sources are compiled once, into the object library
# lockd_client_FOLDER, for both the shared library and the folder's own library (lockd_library).
function(sources folder)
  string(REPLACE "/" "_" name lockd_client_${folder})
  list(TRANSFORM ARGN REPLACE "(.+)" "${PROJECT_SOURCE_DIR}/${folder}/\\1.cpp" OUTPUT_VARIABLE paths)
  add_library(${name} OBJECT ${paths})
  set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON UNITY_BUILD_BATCH_SIZE 0)
  # Without this, position-independent code inlines no function that another source could call.
  target_compile_options(${name} PRIVATE -fno-semantic-interposition)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE Boost::headers)
  set(objects ${objects} $<TARGET_OBJECTS:${name}> PARENT_SCOPE)
endfunction()

set(objects "")
sources(core/base bytes check crc32c duration edit_distance utc utf8)
sources(core/client ancestry answers asking census client endings fit link range_cache routing session shortcuts window)
sources(core/lock name_of names transaction variants)
sources(core/wire codec codec_command codec_reply frame)
sources(net asio client_connection client_driver client_security clock cluster_poll connection credential_source
  credentials dial endpoint name_lookup name_query redact stream system_lookup timer tls_session turn unix_socket)
sources(net/pki names pem pem_file period x509)
target_link_libraries(lockd_client_net PRIVATE lockd::asio cares OpenSSL::SSL)
target_link_libraries(lockd_client_net_pki PRIVATE OpenSSL::Crypto)
# Programs with a skewed clock link their own in the place of net/clock.cpp.
set_source_files_properties(${PROJECT_SOURCE_DIR}/net/clock.cpp ${PROJECT_SOURCE_DIR}/net/system_lookup.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(LOCKD_STATIC)
  set_source_files_properties(${PROJECT_SOURCE_DIR}/net/system_lookup.cpp PROPERTIES COMPILE_DEFINITIONS LOCKD_STATIC)
  return()
endif()

# Of a static library all names would meet those of the program, Boost.Asio's included.
add_library(lockd_client SHARED client.cpp client_thread.cpp tls_library.cpp ${objects})
add_library(lockd::client ALIAS lockd_client)
target_compile_features(lockd_client PUBLIC cxx_std_20)
target_include_directories(lockd_client PRIVATE ${PROJECT_SOURCE_DIR} PUBLIC
  $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_link_libraries(lockd_client PRIVATE lockd::asio Threads::Threads cares OpenSSL::SSL)
target_link_options(lockd_client PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# clang links a sanitizer's runtime only into programs.
if(NOT LOCKD_SANITIZE)
  target_link_options(lockd_client PRIVATE LINKER:-z,defs)
endif()
# The soname is that of the first release with the library: programs that were linked against it keep working.
set_target_properties(lockd_client PROPERTIES OUTPUT_NAME lockd EXPORT_NAME client
  VERSION ${PROJECT_VERSION} SOVERSION 0.2
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)

# After a build without it the programs are installed alone: this ends what the rest of this file would install.
install(CODE "
if(NOT EXISTS \"$<TARGET_FILE:lockd_client>\")
  return()
endif()" ALL_COMPONENTS)
set(folder ${CMAKE_INSTALL_LIBDIR}/cmake/lockd)
install(TARGETS lockd_client EXPORT lockd
  LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library NAMELINK_COMPONENT development)
install(DIRECTORY include/lockd DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(EXPORT lockd NAMESPACE lockd:: FILE lockdConfig.cmake DESTINATION ${folder} COMPONENT development)
write_basic_package_version_file(lockdConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/lockdConfigVersion.cmake DESTINATION ${folder} COMPONENT development)
