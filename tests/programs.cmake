# Defines the test programs and their tiers. The target `tests` builds those of LOCKD_TEST_TIER, and ctest knows only
# those. `tests_core_holder` builds the ones with tests in or below core/holder.

# GoogleTest and rapidcheck take longer to compile than the tests themselves, so each program is one unit.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
set(test_libraries GTest::gmock rapidcheck rapidcheck_gtest)
add_custom_target(tests)
add_custom_target(whole_test_programs)

# A pattern that matches no file is an error, because a renamed search would otherwise become a quick test.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS slow.txt)
file(STRINGS slow.txt patterns REGEX "^[^#]")
set(slow_files "")
foreach(line ${patterns})
  string(REGEX REPLACE "^!" "" pattern ${line})
  file(GLOB found ${pattern}_test.cpp)
  if(NOT found)
    message(FATAL_ERROR "tests/slow.txt: '${line}' matches no test file")
  elseif(line STREQUAL pattern)
    list(APPEND slow_files ${found})
  else()
    list(REMOVE_ITEM slow_files ${found})
  endif()
endforeach()

# The preset `try` hides warnings, because the release build checks the programs. It does not compile the quick tests,
# so they keep their warnings here.
if(LOCKD_MERGED)
  set(CMAKE_CXX_FLAGS_DEBUG "")
  if(LOCKD_WERROR)
    add_compile_options(-Werror)
  endif()
endif()

# Clang compiles unoptimized tests in less than half the time with this header. GCC gains nothing from it.
if(LOCKD_MERGED AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # ccache keeps neither the header nor a test that uses it without this setting and -fno-pch-timestamp.
  if(CCACHE)
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
  endif()
  add_library(test_headers OBJECT ${PROJECT_BINARY_DIR}/empty.cpp)
  target_include_directories(test_headers PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(test_headers PRIVATE ${test_libraries})
  target_precompile_headers(test_headers PRIVATE precompiled.hpp)
  target_compile_options(test_headers PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
endif()

add_library(test_main STATIC EXCLUDE_FROM_ALL main.cpp)
target_compile_options(test_main PRIVATE -O0)
target_link_libraries(test_main PUBLIC GTest::gmock)

# ctest reads batches.cmake, and then one call of it for each registration.
set(ctest_calls ${CMAKE_CURRENT_BINARY_DIR}/calls.cmake)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/batches.cmake ${ctest_calls})
add_custom_target(ctest_calls)
file(GENERATE OUTPUT ${ctest_calls}
  CONTENT "$<GENEX_EVAL:$<JOIN:$<TARGET_PROPERTY:ctest_calls,CALLS>,\n>>\n")

# Makes `./dev test DIRECTORY` build the target, and likewise for the directories above.
function(lockd_tested_by directory target)
  add_dependencies(tests ${target})
  while(directory)
    string(REPLACE "/" "_" name tests/${directory})
    if(NOT TARGET ${name})
      add_custom_target(${name})
    endif()
    add_dependencies(${name} ${target})
    cmake_path(GET directory PARENT_PATH directory)
  endwhile()
endfunction()

# Returns the GoogleTest patterns of the suites that these files define.
function(lockd_suites result)
  set(patterns "")
  foreach(file ${ARGN})
    file(READ ${file} text)
    string(REGEX MATCHALL "\n(TEST|TYPED_TEST|RC_GTEST)[A-Z_]*\\([ \n]*[A-Za-z0-9_]+" macros "${text}")
    list(TRANSFORM macros REPLACE ".*[( \n]([A-Za-z0-9_]+)$" "\\1.*:*/\\1.*:\\1/*")
    list(APPEND patterns ${macros})
  endforeach()
  list(REMOVE_DUPLICATES patterns)
  list(JOIN patterns ":" filter)
  set(${result} ${filter} PARENT_SCOPE)
endfunction()

# Gives ctest the tests of a program that match the filter, each with its directory as a label. The further arguments
# are the program's sources.
function(lockd_register program directory filter)
  lockd_tested_by(${directory} ${program})
  set(random_files "")
  foreach(file ${ARGN})
    file(STRINGS ${file} draws REGEX "RC_GTEST|[^a-z]rc::|getenv..LOCKD_FUZZ_|from_environment" LIMIT_COUNT 1)
    if(draws)
      list(APPEND random_files ${file})
    endif()
  endforeach()
  lockd_suites(random ${random_files})
  set_property(TARGET ctest_calls APPEND PROPERTY CALLS
    "lockd_batches([[$<TARGET_FILE:${program}>]] ${LOCKD_TEST_TIER} ${directory} [[${filter}]] [[${random}]]
      [[${PROJECT_BINARY_DIR}/reports]])")
endfunction()

# lockd_script_test(NAME DIRECTORY COMMAND ... [NEEDS TARGET...]) adds a slow test that is one command.
function(lockd_script_test name directory)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "COMMAND;NEEDS")
  if(LOCKD_TEST_TIER STREQUAL "quick")
    return()
  endif()
  list(JOIN arg_COMMAND "]] [[" command)
  set_property(TARGET ctest_calls APPEND PROPERTY CALLS
    "lockd_command(${name} COMMAND [[${command}]] LABELS ${LOCKD_TEST_TIER}:${directory} WAITS)")
  foreach(target ${arg_NEEDS})
    lockd_tested_by(${directory} ${target})
  endforeach()
endfunction()

# Reads the arguments of its caller, lockd_tests().
function(lockd_test_program program)
  add_executable(${program} EXCLUDE_FROM_ALL ${ARGN} ${arg_ALSO})
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(${program} PRIVATE
    LOCKD_SOURCE_DIR="${PROJECT_SOURCE_DIR}" LOCKD_BINARY_DIR="${PROJECT_BINARY_DIR}")
  if(TARGET test_headers)
    target_precompile_headers(${program} REUSE_FROM test_headers)
  elseif(arg_COMPUTING)
    lockd_optimise_lightly(${program})
  else()
    target_compile_options(${program} PRIVATE -O0)
  endif()
  target_link_libraries(${program} PRIVATE ${arg_LINKS} test_main ${test_libraries})
  if(NOT LOCKD_TEST_TIER STREQUAL "quick")
    list(APPEND arg_RUNS ${arg_SLOW_TESTS_RUN})
  endif()
  if(arg_RUNS)
    add_dependencies(${program} ${arg_RUNS})
  endif()
  set_target_properties(${program} PROPERTIES LINK_DEPENDS "${arg_LISTS}")
endfunction()

# lockd_tests(core/node WITH ../recovery LINKS core_node) makes test_core_node of tests/core/node and
# tests/core/recovery. If only some of their files are in this build's tier, those make test_core_node_TIER.
#
#   COMPUTING        optimizes the tests lightly, which costs a quarter more compile time
#   ALSO             further sources
#   RUNS             the programs that the tests start
#   SLOW_TESTS_RUN   those that only the slow ones start
#   LISTS            files from which the program makes its list of tests
function(lockd_tests folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg COMPUTING "" "WITH;ALSO;LINKS;RUNS;SLOW_TESTS_RUN;LISTS")
  string(REPLACE "/" "_" program test/${folder})
  lockd_sources(sources ${folder} ${arg_WITH})
  if(NOT LOCKD_TEST_TIER STREQUAL "quick")
    lockd_test_program(${program} ${sources})
    add_dependencies(whole_test_programs ${program})
  endif()

  set(chosen ${sources})
  foreach(file ${sources})
    if(file IN_LIST slow_files)
      set(tier slow)
    else()
      set(tier quick)
    endif()
    if(file MATCHES "_test\\.cpp$" AND NOT LOCKD_TEST_TIER MATCHES "^(all|${tier})$")
      list(REMOVE_ITEM chosen ${file})
    endif()
  endforeach()
  if(NOT chosen MATCHES "_test\\.cpp")
    return()
  elseif(NOT TARGET ${program} OR NOT chosen STREQUAL sources)
    string(APPEND program _${LOCKD_TEST_TIER})
    lockd_test_program(${program} ${chosen})
  endif()
  set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL OFF)

  # Each directory takes its suites from those that are left, so every test is registered exactly once.
  set(taken "")
  foreach(other ${arg_WITH})
    cmake_path(SET directory NORMALIZE ${folder}/${other})
    set(files ${chosen})
    list(FILTER files INCLUDE REGEX "/tests/${directory}/[^/]+$")
    lockd_suites(suites ${files})
    if(suites)
      lockd_register(${program} ${directory} "${suites}-${taken}" ${chosen})
      string(APPEND taken "${suites}:")
    endif()
  endforeach()
  lockd_register(${program} ${folder} "*-${taken}" ${chosen})
endfunction()
