# Figures, not tests: built by name only, `./dev bench core`.
add_executable(core_bench EXCLUDE_FROM_ALL core_bench.cpp proposals.cpp idle.cpp queues.cpp state.cpp)
target_include_directories(core_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(core_bench PRIVATE core_node)
# Each source has helpers of the same names.
set_target_properties(core_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR} UNITY_BUILD OFF)

add_executable(waiters_bench EXCLUDE_FROM_ALL waiters.cpp)
target_include_directories(waiters_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(waiters_bench PRIVATE net_server)
set_target_properties(waiters_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

if(TARGET lockd_client)
  add_executable(library_bench EXCLUDE_FROM_ALL library.cpp)
  target_link_libraries(library_bench PRIVATE lockd::client)
  set_target_properties(library_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
endif()

add_executable(records_bench EXCLUDE_FROM_ALL records.cpp)
target_include_directories(records_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(records_bench PRIVATE net_server)
set_target_properties(records_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

add_executable(redis_pairs EXCLUDE_FROM_ALL redis_pairs.cpp)
target_include_directories(redis_pairs PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(redis_pairs PRIVATE net_server)
set_target_properties(redis_pairs PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

foreach(driver floor_pairs command_times)
  add_executable(${driver} EXCLUDE_FROM_ALL ${driver}.cpp)
  target_include_directories(${driver} PRIVATE ${PROJECT_SOURCE_DIR})
  set_target_properties(${driver} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
endforeach()

add_executable(checker_bench EXCLUDE_FROM_ALL checker.cpp)
target_include_directories(checker_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(checker_bench PRIVATE history_writer)
set_target_properties(checker_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR} UNITY_BUILD OFF)

find_package(benchmark QUIET)
if(benchmark_FOUND)
  add_executable(hot_parts EXCLUDE_FROM_ALL hot_parts.cpp)
  target_include_directories(hot_parts PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(hot_parts PRIVATE core_store core_state benchmark::benchmark)
  set_target_properties(hot_parts PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
endif()
