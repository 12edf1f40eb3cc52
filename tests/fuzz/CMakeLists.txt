# Each library is one unit. They are object libraries, because nothing refers to a target's Registration.
function(fuzz_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LINKS")
  add_library(${name} OBJECT ${arg_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_definitions(${name} PRIVATE
    LOCKD_SOURCE_DIR="${PROJECT_SOURCE_DIR}" LOCKD_BINARY_DIR="${PROJECT_BINARY_DIR}")
  lockd_optimise_lightly(${name})
  target_link_libraries(${name} PUBLIC core_base ${arg_LINKS})
endfunction()

fuzz_library(fuzz_table SOURCES targets.cpp)
fuzz_library(fuzz_driver SOURCES driver.cpp fuzz_test.cpp mutator.cpp LINKS GTest::gtest)
# What lockd and lockctl parse.
fuzz_library(fuzz_service
  SOURCES backup.cpp codec.cpp command_lines.cpp files.cpp fragments.cpp frame.cpp http_request.cpp http_routes.cpp
    image.cpp json.cpp local_server.cpp lua.cpp node.cpp raft.cpp redis.cpp store.cpp values.cpp wire_samples.cpp
  LINKS cli_lockd cli_lockctl)
# What raftsim parses.
fuzz_library(fuzz_simulator SOURCES sim.cpp sim_outputs.cpp LINKS cli_raftsim history_writer)

function(fuzz_tests name targets)
  add_executable(test_${name})
  target_link_libraries(test_${name} PRIVATE fuzz_table fuzz_driver ${targets} test_main)
  lockd_register(test_${name} fuzz * ${CMAKE_CURRENT_SOURCE_DIR}/fuzz_test.cpp)
endfunction()
fuzz_tests(fuzz fuzz_service)
fuzz_tests(fuzz_sim fuzz_simulator)

add_executable(fuzz_seeds EXCLUDE_FROM_ALL seeds.cpp ../core/state/story.cpp)
target_link_libraries(fuzz_seeds PRIVATE core_store core_node history_writer rapidcheck)

if(LOCKD_FUZZ)
  add_executable(fuzzer EXCLUDE_FROM_ALL fuzz_main.cpp)
  target_link_libraries(fuzzer PRIVATE fuzz_table fuzz_service fuzz_simulator)
  target_link_options(fuzzer PRIVATE -fsanitize=fuzzer)
endif()
