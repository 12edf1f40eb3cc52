#include "cli/common/toml_settings.hpp"

#include <gtest/gtest.h>

namespace {

// toml++ asserts that these cannot occur.
TEST(TomlSettings, RefuseAKeyOrValueThatBeginsWithPunctuation) {
  for (const char* text : {"[=]\n", "[.a]\n", "[[#\n", "a = [}]\n", "a = {b = ,}\n"})
    EXPECT_TRUE(base::holds_alternative<cli::TomlError>(cli::parse_toml(text))) << text;
}

}  // namespace
