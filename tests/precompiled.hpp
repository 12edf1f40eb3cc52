// The headers that most test programs include. The unoptimized build compiles them once.
#pragma once

#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "core/api/request.hpp"
#include "core/client/client.hpp"
#include "core/raft/raft.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/image.hpp"
#include "core/wire/peer/codec.hpp"
