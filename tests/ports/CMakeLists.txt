# The most expensive requests of every port. exhaust sends them to a server: ./dev ports.
add_library(expensive_requests STATIC redis_table.cpp http_table.cpp native_table.cpp)
target_include_directories(expensive_requests PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(expensive_requests PUBLIC core_wire)

add_executable(exhaust exhaust.cpp server.cpp tls_client.cpp neighbor.cpp ../cli/lockd_program.cpp)
target_compile_definitions(exhaust PRIVATE LOCKD_BINARY_DIR="${PROJECT_BINARY_DIR}")
target_link_libraries(exhaust PRIVATE expensive_requests OpenSSL::SSL Threads::Threads GTest::gtest)
add_dependencies(exhaust lockd lockctl)
lockd_optimise_lightly(expensive_requests exhaust)
